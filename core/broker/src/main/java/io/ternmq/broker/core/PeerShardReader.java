package io.ternmq.broker.core;

import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.util.function.Consumer;

/**
 * Read access to another shard of the cluster: from the local replica, or from the shard's leader if this node has no
 * replica. Thread-safe.
 */
public interface PeerShardReader {
    /** The shard cannot be read at the moment. */
    long NOT_OPEN = -1;

    /** Returns the shard number; 0 is the metadata shard. */
    int number();

    /** Returns whether this node has no replica, so that reads may block on other nodes. */
    boolean isRemote();

    /** Returns the end position of the shard's log in bytes, possibly stale; {@link #NOT_OPEN} while unknown. */
    long position();

    /**
     * Reads the next committed messages. May block.
     *
     * @param tail selects the messages; must not be shared between readers
     * @param from where to resume
     * @param consumer receives each message, in order within a queue; the record is valid only during the call
     * @return the next cursor; {@code from} if there is nothing new; a position before {@code from} if the log was
     *     truncated; the position {@link #NOT_OPEN} if the read failed
     */
    TailCursor read(LogTail tail, TailCursor from, Consumer<MessageRecord> consumer, ReadScratch scratch);

    /**
     * Looks up messages by position. May block.
     *
     * @param found receives each message that still exists
     * @return whether all positions were looked up; if not, the caller should retry
     */
    boolean find(long[] positions, FoundRecord found, ReadScratch scratch);
}
