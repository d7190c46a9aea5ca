package io.ternmq.pubsub;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.FormerPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Reads records of the metadata shard's internal topics, and blocks if they are not in the page cache. An instance
 * belongs to one thread, which is never the event loop ({@link StateStore#offload}).
 */
public final class LocalReads {
    private static final int MOVED_CANDIDATES_MAX = 1_000_000;

    private final PubSubContext context;
    private final IndexEntries entry = new IndexEntries(1);
    private final MessageRecord record = new MessageRecord();
    private final ReadScratch scratch;

    LocalReads(PubSubContext context, ReadScratch scratch) {
        this.scratch = scratch;
        this.context = context;
    }

    private Shard shard() {
        return context.openShard();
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
        return read(topic, key, MessageRecord::body, sink -> readOffset(topic, offset, sink));
    }

    /**
     * Decodes the record at an offset of the topic's first queue. Returns null if the record no longer exists or is
     * corrupt. The commit log reports any corruption.
     *
     * @throws RejectedException if it cannot be read
     */
    public <T> @Nullable T message(String topic, long offset, Function<MessageRecord, T> decoder) {
        return read(topic, null, decoder, sink -> {
            LogReader.ReadStatus status = readOffset(topic, offset, sink);
            return status == LogReader.ReadStatus.DAMAGED ? LogReader.ReadStatus.NONE : status;
        });
    }

    private LogReader.ReadStatus readOffset(String topic, long offset, RecordSink sink) {
        Topic known = context.catalog().topic(topic);
        return known == null
                        || shard().queues().copy(known.queueNo(0), offset, 1, entry) == 0
                        || entry.firstOffset() != offset
                        || entry.isHole(0)
                ? LogReader.ReadStatus.NONE
                : shard().reader().readEntry(entry, 0, sink, scratch);
    }

    /**
     * Returns the body that was first stored at a log position. Returns null if the topic has no such record or the
     * record is corrupt. The commit log reports any corruption.
     *
     * @throws RejectedException if it cannot be read
     */
    public byte @Nullable [] bodyAt(String topic, long position) {
        Topic known = context.catalog().topic(topic);
        return known == null ? null : readAt(known, position, MessageRecord::body);
    }

    /** Reads the record that was first stored at the position, even if compaction has moved it since. */
    private <T> @Nullable T readAt(Topic topic, long position, Function<MessageRecord, T> field) {
        return read(topic.name(), null, field, sink -> {
            LogReader reader = shard().reader();
            LogReader.ReadStatus status = reader.tryReadAt(topic.queueNo(0), position, sink, scratch);
            if (status == LogReader.ReadStatus.NONE) {
                long movedTo = follow(position);
                status = movedTo < 0 ? status : reader.tryReadAt(topic.queueNo(0), movedTo, sink, scratch);
            }
            return status == LogReader.ReadStatus.DAMAGED ? LogReader.ReadStatus.NONE : status;
        });
    }

    private long follow(long position) {
        try {
            return FormerPosition.follow(shard().keys(), position);
        } catch (UncheckedIOException e) {
            throw unreadable("the key index (" + e.getMessage() + ")");
        }
    }

    private <T> @Nullable T read(
            String topic,
            @Nullable String key,
            Function<MessageRecord, T> field,
            Function<RecordSink, LogReader.ReadStatus> read) {
        List<T> found = new ArrayList<>(1);
        LogReader.ReadStatus status = read.apply((buffer, index, length, offset) ->
                record.wrap(buffer, index, length).topic().equals(topic)
                        && (key == null || key.equals(record.property(PropertyNames.KEYS)))
                        && found.add(field.apply(record)));
        if (status == LogReader.ReadStatus.DAMAGED || status == LogReader.ReadStatus.UNREADABLE) {
            throw unreadable("a record of " + topic);
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** @param isComplete false if older entries with the key may be missing */
    public record Positions(LongArrayList found, boolean isComplete) {}

    /**
     * Returns the positions at which a queue's entries with the key were first stored, in any order and possibly
     * repeated. The result includes the newest {@code countMax} entries, and in rare cases a record with another key.
     *
     * @param fromMs entries stored before this time may be left out
     * @param fromPosition the lowest position to return
     * @throws RejectedException if the key index or an entry cannot be read
     */
    public Positions positions(String queue, long key, long fromMs, long fromPosition, int countMax) {
        Topic known = context.catalog().topic(queue);
        LongArrayList positions = new LongArrayList();
        if (known == null) {
            return new Positions(positions, true);
        }
        // Compaction re-indexes the entries that it moves, so the key index may return old entries before newer ones.
        boolean hasMoved = hasMoved(known);
        int candidatesMax = hasMoved ? MOVED_CANDIDATES_MAX : countMax;
        LongArrayList candidates = new LongArrayList();
        try {
            var _ = shard().keys()
                    .find(KeyHash.of(queue, word(key)), fromMs, Long.MAX_VALUE, candidatesMax, candidates);
        } catch (IOException e) {
            throw unreadable("the key index (" + e.getMessage() + ")");
        }
        if (!hasMoved && hasMoved(known)) {
            return positions(queue, key, fromMs, fromPosition, countMax);
        }
        for (int i = 0; i < candidates.size() && candidates.getLong(i) >= fromPosition; i++) {
            Long first = hasMoved ? readAt(known, candidates.getLong(i), FormerPosition::first) : candidates.get(i);
            if (first != null && first >= fromPosition) {
                positions.addLong(first);
            }
        }
        return new Positions(
                positions, candidates.size() < candidatesMax || candidates.getLong(candidatesMax - 1) < fromPosition);
    }

    /** A queue's entry, with the position at which it was first stored. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Entry(long position, byte[] body) {}

    /**
     * Returns null if the entry no longer exists or is corrupt.
     *
     * @throws RejectedException if it cannot be read
     */
    public @Nullable Entry entry(String queue, long offset) {
        return message(queue, offset, found -> new Entry(FormerPosition.first(found), found.body()));
    }

    /** Returns the offset after a queue's last entry. */
    public long endOffset(String queue) {
        Topic known = context.catalog().topic(queue);
        return known == null ? 0 : shard().queues().maxOffset(known.queueNo(0));
    }

    /** Returns an offset before which all entries of a queue were first stored before the position. */
    public long offsetBefore(String queue, long position) {
        Topic known = context.catalog().topic(queue);
        long low = known == null ? 0 : shard().queues().minOffset(known.queueNo(0));
        long high = endOffset(queue);
        while (low < high) {
            long middle = (low + high) >>> 1;
            Entry found = entry(queue, middle);
            if (found != null && found.position < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private boolean hasMoved(Topic queue) {
        return shard().queues().movedEnd(queue.queueNo(0)) > 0;
    }

    /** Formats a key for the space-separated {@code KEYS} property. */
    static String word(long key) {
        return Long.toUnsignedString(key, Character.MAX_RADIX);
    }

    private static RejectedException unreadable(String what) {
        return new RejectedException(ErrorCode.BUSY, what + " is corrupt or cannot be read");
    }
}
