package io.ternmq.broker.core;

import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.Holes;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.Shard;

/** Looks up the store timestamps of messages. Reads the log, so use it only on reader threads. */
public final class StoreTimes {
    public static final long NONE = -1;

    private final Shard shard;
    private final ReadScratch scratch;
    private final MessageRecord record = new MessageRecord();

    public StoreTimes(Shard shard, ReadScratch scratch) {
        this.shard = shard;
        this.scratch = scratch;
    }

    /** Returns the store time of the queue's first message in epoch milliseconds, or {@link #NONE}. */
    public long first(int queueNo) {
        return at(queueNo, shard.queues().minOffset(queueNo));
    }

    /** Returns the store time of the queue's last message in epoch milliseconds, or {@link #NONE}. */
    public long last(int queueNo) {
        return at(queueNo, shard.queues().maxOffset(queueNo) - 1);
    }

    /**
     * Returns the store time of the message in epoch milliseconds, or {@link #NONE}. A hole has the time of the next
     * message, or else of the previous one.
     */
    public long at(int queueNo, long offset) {
        long end = shard.queues().maxOffset(queueNo);
        if (offset < shard.queues().minOffset(queueNo) || offset >= end) {
            return NONE;
        }
        long next = Holes.skip(shard.queues(), queueNo, offset);
        return read(queueNo, next < end ? next : Holes.lastMessage(shard.queues(), queueNo));
    }

    private long read(int queueNo, long offset) {
        if (offset < 0) {
            return NONE;
        }
        long[] storedMs = {NONE};
        shard.reader()
                .read(
                        queueNo,
                        offset,
                        ReadLimits.ONE,
                        TagFilter.ALL,
                        (buffer, index, length, readOffset) -> {
                            storedMs[0] = record.wrap(buffer, index, length).storeTimestamp();
                            return true;
                        },
                        scratch);
        return storedMs[0];
    }
}
