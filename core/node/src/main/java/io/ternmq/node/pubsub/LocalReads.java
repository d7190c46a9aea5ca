package io.ternmq.node.pubsub;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.RecordSink;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Reads small records of the metadata shard's internal topics on the event loop. These reads block on a cold disk, but
 * keep a lookup and the decision that follows it in one turn of the loop. Event loop only.
 */
public final class LocalReads {
    private final PubSubContext context;
    private final IndexEntries entry = new IndexEntries(1);
    private final MessageRecord record = new MessageRecord();
    private @Nullable ReadScratch scratch;

    LocalReads(PubSubContext context) {
        this.context = context;
    }

    private Shard shard() {
        if (!context.isOpen()) {
            throw new RejectedException(ErrorCode.STOPPED, "the shard has stopped");
        }
        return context.broker().shard();
    }

    private ReadScratch scratch() {
        if (scratch == null) {
            scratch = new ReadScratch();
        }
        return scratch;
    }

    /** Returns the position after the last committed record. */
    public long endPosition() {
        return shard().reader().endPosition();
    }

    /**
     * Returns the body at an offset of the topic's first queue, or null if it no longer exists.
     *
     * @throws RejectedException if it is corrupt or cannot be read
     */
    public byte @Nullable [] body(String topic, long offset) {
        return body(topic, offset, null);
    }

    /** @param key the key that the record must have; null for any */
    byte @Nullable [] body(String topic, long offset, @Nullable String key) {
        Topic known = context.catalog().topic(topic);
        if (known == null
                || shard().queues().copy(known.queueNo(0), offset, 1, entry) == 0
                || entry.firstOffset() != offset
                || entry.isHole(0)) {
            return null;
        }
        return body(topic, key, sink -> shard().reader().readEntry(entry, 0, sink, scratch()));
    }

    /**
     * Returns the body at a log position, or null if there is no record of the topic or it is corrupt, which the log
     * reports.
     *
     * @throws RejectedException if it cannot be read
     */
    public byte @Nullable [] bodyAt(String topic, long position) {
        Topic known = context.catalog().topic(topic);
        return known == null
                ? null
                : body(topic, null, sink -> {
                    LogReader.ReadStatus status =
                            shard().reader().tryReadAt(known.queueNo(0), position, sink, scratch());
                    return status == LogReader.ReadStatus.DAMAGED ? LogReader.ReadStatus.NONE : status;
                });
    }

    private byte @Nullable [] body(
            String topic, @Nullable String key, Function<RecordSink, LogReader.ReadStatus> read) {
        List<byte[]> found = new ArrayList<>(1);
        LogReader.ReadStatus status = read.apply((buffer, index, length, offset) ->
                record.wrap(buffer, index, length).topic().equals(topic)
                        && (key == null || key.equals(record.property(PropertyNames.KEYS)))
                        && found.add(record.body()));
        if (status == LogReader.ReadStatus.DAMAGED || status == LogReader.ReadStatus.UNREADABLE) {
            throw unreadable("a record of " + topic);
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /**
     * Returns the positions of the newest records that were stored with the key hash, newest first.
     *
     * @param fromMs the earliest store time
     * @throws RejectedException if the key index cannot be read
     */
    public LongArrayList positions(long keyHash, long fromMs, int countMax) {
        LongArrayList positions = new LongArrayList();
        try {
            int unused = shard().keys().find(keyHash, fromMs, Long.MAX_VALUE, countMax, positions);
        } catch (IOException e) {
            throw unreadable("the key index (" + e.getMessage() + ")");
        }
        return positions;
    }

    private static RejectedException unreadable(String what) {
        return new RejectedException(ErrorCode.BUSY, what + " is corrupt or cannot be read");
    }
}
