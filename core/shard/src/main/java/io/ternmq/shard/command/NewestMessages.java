package io.ternmq.shard.command;

import io.ternmq.log.KeySearch;
import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.log.key.KeyIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Topic;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Orders the messages of a topic by when they were sent. The indexes go by position, in which a moved message comes
 * after newer ones, and they have the time of the move. Not thread-safe; may block on the disk.
 */
public final class NewestMessages {
    /** The most index entries of one key that a search reads. Beyond it, a newer message may be missed. */
    private static final int CANDIDATES_MAX = 50_000;

    private static final int CANDIDATES_GROWTH = 8;

    private final Topic topic;
    private final LogReader reader;
    private final QueueIndex queues;
    private final ReadScratch scratch;
    private final MessageRecord record = new MessageRecord();

    public NewestMessages(Topic topic, LogReader reader, QueueIndex queues, ReadScratch scratch) {
        this.topic = topic;
        this.reader = reader;
        this.queues = queues;
        this.scratch = scratch;
    }

    /**
     * Returns the positions of the newest messages that may have a key or id, newest first. The caller must compare
     * the keys, since hashes may collide.
     *
     * @param fromMs with {@code toMs}, the range of store times, inclusive
     */
    public long[] withKey(KeyIndex keys, String key, long fromMs, long toMs, int countMax) {
        var search = new KeySearch(keys, reader, scratch);
        if (!hasMoved()) {
            return search.find(topic.name(), key, fromMs, toMs, countMax);
        }
        Predicate<MessageRecord> matches = message ->
                message.hasKey(key) && message.storeTimestamp() >= fromMs && message.storeTimestamp() <= toMs;
        NavigableMap<Long, Long> found = new TreeMap<>(Comparator.reverseOrder());
        long readPosition = Long.MAX_VALUE;
        for (int limit = Math.max(1, countMax); ; limit = Math.min(CANDIDATES_MAX, limit * CANDIDATES_GROWTH)) {
            long[] candidates = search.find(topic.name(), key, fromMs, Long.MAX_VALUE, limit);
            for (int i = 0; i < Math.min(limit, candidates.length); i++) {
                if (found.size() >= countMax && (found.isEmpty() || candidates[i] < found.lastKey())) {
                    return positions(found); // no message is newer than its position
                }
                if (candidates[i] < readPosition) {
                    readPosition = candidates[i];
                    add(readPosition, matches, found);
                }
                if (found.size() > countMax) {
                    found.pollLastEntry();
                }
            }
            if (candidates.length < limit || limit >= CANDIDATES_MAX) {
                return positions(found);
            }
        }
    }

    /** Returns the positions of messages of this topic, newest first. */
    public long[] ordered(long[] positions) {
        NavigableMap<Long, Long> found = new TreeMap<>(Comparator.reverseOrder());
        boolean hasMoved = hasMoved();
        for (long position : positions) {
            if (hasMoved) {
                add(position, message -> true, found);
            } else {
                found.put(position, position);
            }
        }
        return positions(found);
    }

    private boolean hasMoved() {
        return IntStream.of(topic.queueNos()).anyMatch(queueNo -> queues.movedEnd(queueNo) > 0);
    }

    /** Until its old segment is freed, a moved message is found twice. The first call, for the copy, counts. */
    private void add(long position, Predicate<MessageRecord> matches, NavigableMap<Long, Long> byOrigin) {
        boolean _ = reader.readAt(
                position,
                (buffer, index, length, offset) -> {
                    record.wrap(buffer, index, length);
                    if (record.topic().equals(topic.name())
                            && topic.hasQueue(record.queueId())
                            && matches.test(record)) {
                        long origin = FormerPosition.origin(reader, queues, topic.queueNo(record.queueId()), record);
                        byOrigin.putIfAbsent(origin, position);
                    }
                    return true;
                },
                scratch);
    }

    private static long[] positions(NavigableMap<Long, Long> byOrigin) {
        return byOrigin.values().stream().mapToLong(Long::longValue).toArray();
    }
}
