package io.ternmq.shard.tail;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.FormerPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Tails selected topics in chunks. Each chunk contains all messages of those topics within one range of the log, so a
 * single position tracks progress across all queues. Only a queue that is write-only or has an open transaction falls
 * behind, and catches up when that ends. Not thread-safe.
 */
public final class LogTail {
    /** The chunk size, measured from the first selected message. */
    private static final int CHUNK_BYTES = 1024 * 1024;

    /** The expanded size of a chunk's messages from stored batches, unless there is only one. */
    private static final int EXPANDED_BYTES_MAX = 2 * CHUNK_BYTES;

    private static final int ENTRIES_PER_COPY = 256;
    private static final int COUNT_MAX = 4_096;
    private static final ReadLimits NEXT_MESSAGE = new ReadLimits(1, 1, Integer.MAX_VALUE);

    private final TopicSelection selection;
    private final IndexEntries entry = new IndexEntries(ENTRIES_PER_COPY);
    private final MessageRecord record = new MessageRecord();
    private final List<Queue> queues = new ArrayList<>();
    private @Nullable CommitLog seenLog;
    private @Nullable Catalog seenCatalog;
    private long seenTopics;
    private long seenSelection;
    private @Nullable TailCursor seenTo;

    /** A queue and its first unread offset. */
    private static final class Queue {
        private final int number;
        /** Whether a read includes moved messages. Those that compaction has moved are not newly sent messages. */
        private final boolean followsMoves;

        private final boolean isReadable;

        private long next;
        /** The position at which the current read must stop, or {@link Long#MAX_VALUE}. */
        private long heldAt;

        Queue(int number, boolean followsMoves, boolean isReadable) {
            this.number = number;
            this.followsMoves = followsMoves;
            this.isReadable = isReadable;
        }

        long movedEnd(CommitLog log) {
            return followsMoves ? log.queues().movedEnd(number) : 0;
        }
    }

    public LogTail(TopicSelection selection) {
        this.selection = selection;
    }

    public TopicSelection selection() {
        return selection;
    }

    /** Returns the number of queues examined by the last read. */
    public int queueCount() {
        return queues.size();
    }

    /**
     * Reads the next chunk.
     *
     * @param from where to resume; at most the committed position
     * @param consumer receives each message, in order within a queue; the record is valid only during the call. A moved
     *     message is reported with its original position, because callers compare that position with the chunk's end
     *     and resume from it
     * @return where to resume next
     */
    public TailCursor read(
            CommitLog log, Catalog catalog, TailCursor from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        long committed =
                log.committedPosition(); // read before the catalog, so that every committed message's topic is known
        findQueues(log, catalog, from, scratch);
        seenTo = null; // if a read throws, the next one starts with new cursors
        Map<Integer, Long> held = findHeld(log, from);
        long limit = Math.min(committed, overflowPosition(held));
        long first = firstPosition(log, from, scratch);
        long end = first >= limit ? limit : Math.min(limit, first + CHUNK_BYTES);
        if (first < limit) {
            List<Queue> unread = queues.stream()
                    .filter(queue -> queue.isReadable && log.queues().maxOffset(queue.number) > queue.next)
                    .toList();
            while (end > first + 1 && expandsTooFar(log, unread, end, scratch)) {
                end = (first + end) >>> 1;
            }
            for (Queue queue : unread) {
                read(log, queue, from.positionOf(queue.number), Math.min(end, queue.heldAt), consumer, scratch);
            }
        }
        seenTo = from.towards(new TailCursor(limit, held), end);
        return seenTo;
    }

    /** Fixes where each queue stops, so that a transaction that ends during the read is left to the next one. */
    private Map<Integer, Long> findHeld(CommitLog log, TailCursor from) {
        Map<Integer, Long> held = new HashMap<>();
        for (Queue queue : queues) {
            queue.heldAt = log.queues().heldPosition(queue.number);
            if (!queue.isReadable && log.queues().maxOffset(queue.number) > queue.next) {
                queue.heldAt = from.positionOf(queue.number);
            }
            if (queue.heldAt != Long.MAX_VALUE) {
                // The cursor may come from a replica that has already seen the end of the transaction.
                queue.heldAt = Math.max(queue.heldAt, from.positionOf(queue.number));
                held.put(queue.number, queue.heldAt);
            }
        }
        return held;
    }

    /** Returns the position after which too many queues would be behind. */
    private static long overflowPosition(Map<Integer, Long> held) {
        return held.size() <= TailCursor.BEHIND_MAX
                ? Long.MAX_VALUE
                : held.values().stream().sorted().toList().get(TailCursor.BEHIND_MAX);
    }

    /**
     * Updates the cached list of queues to read. The list is rebuilt after any topic change, because a topic may have
     * been recreated with the same queue ids.
     */
    private void findQueues(CommitLog log, Catalog catalog, TailCursor from, ReadScratch scratch) {
        long topicsNow = catalog.version();
        long selectionNow = selection.version();
        if (log == seenLog
                && catalog == seenCatalog
                && topicsNow == seenTopics
                && selectionNow == seenSelection
                && from.equals(seenTo)) {
            return;
        }
        queues.clear();
        for (Topic topic : catalog.topics()) {
            boolean isReadable = Permission.isReadable(topic.config().permission());
            if (selection.include(topic.name())) {
                for (int number : topic.queueNos()) {
                    Queue queue = new Queue(number, !topic.isCompacted() || topic.isCleaned(), isReadable);
                    queue.next = endBefore(log, queue, from.positionOf(number), scratch);
                    queues.add(queue);
                }
            }
        }
        seenLog = log;
        seenCatalog = catalog;
        seenTopics = topicsNow;
        seenSelection = selectionNow;
    }

    private boolean expandsTooFar(CommitLog log, List<Queue> unread, long end, ReadScratch scratch) {
        long bytesLeft = EXPANDED_BYTES_MAX;
        for (int i = 0; i < unread.size() && bytesLeft >= 0; i++) {
            Queue queue = unread.get(i);
            bytesLeft -= expandedBytes(log, queue, endBefore(log, queue, end, scratch), bytesLeft, scratch);
        }
        return bytesLeft < 0;
    }

    /** Adds up the unread messages of batches before an offset, until they exceed the limit. */
    private long expandedBytes(CommitLog log, Queue queue, long until, long bytesMax, ReadScratch scratch) {
        long bytes = 0;
        long next = queue.next;
        while (next < until
                && bytes <= bytesMax
                && log.queues().copy(queue.number, next, (int) Math.min(ENTRIES_PER_COPY, until - next), entry) > 0) {
            next = entry.firstOffset();
            for (int i = 0; i < entry.count() && next < until && bytes <= bytesMax; ) {
                int count = (int) Math.min(entry.countInRecord(i) - entry.indexInRecord(i), until - next);
                if (entry.isBatched(i)) {
                    // The index has the mean size, which says nothing about a part of the batch.
                    bytes += count == entry.countInRecord(i)
                            ? (long) count * entry.size(i)
                            : measure(log, queue, next, count, scratch);
                }
                next += count;
                i += count;
            }
        }
        return bytes;
    }

    private static long measure(CommitLog log, Queue queue, long from, int count, ReadScratch scratch) {
        var bytes = new MutableLong();
        RecordSink sink = (buffer, index, length, offset) ->
                offset < from + count && bytes.addAndGet(length) <= EXPANDED_BYTES_MAX;
        log.reader()
                .read(
                        queue.number,
                        from,
                        new ReadLimits(count, Integer.MAX_VALUE, count),
                        TagFilter.ALL,
                        sink,
                        scratch);
        return bytes.get();
    }

    /** Returns the position of the first unread message, or {@link Long#MAX_VALUE} if there is none. */
    private long firstPosition(CommitLog log, TailCursor from, ReadScratch scratch) {
        QueueIndex index = log.queues();
        long first = Long.MAX_VALUE;
        for (Queue queue : queues) {
            if (!queue.isReadable || index.maxOffset(queue.number) <= queue.next) {
                continue;
            }
            int count = index.copy(queue.number, queue.next, 1, entry);
            queue.next = entry.firstOffset(); // so that holes are skipped only once
            if (count > 0) {
                boolean isMoved = queue.next < queue.movedEnd(log);
                long position = isMoved ? origin(log, queue, queue.next, scratch) : entry.position(0);
                first = Math.min(first, Math.max(position, from.positionOf(queue.number)));
            }
        }
        return first;
    }

    private void read(
            CommitLog log, Queue queue, long from, long end, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        RecordSink sink = (buffer, index, length, offset) -> {
            long origin = origin(log, queue, record.wrap(buffer, index, length));
            if (origin >= end) {
                return false;
            }
            if (origin != record.position() && origin >= from) {
                UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
                copy.putBytes(0, buffer, index, length);
                MessageRecordPlaceholders.fill(copy, 0, offset, origin, record.storeTimestamp());
                record.wrap(copy, 0, length);
            }
            consumer.accept(record);
            return true;
        };
        long until = endBefore(log, queue, end, scratch);
        boolean advanced = true;
        while (advanced && queue.next < until) {
            int count = (int) Math.min(COUNT_MAX, until - queue.next);
            ReadLimits limits = new ReadLimits(count, 2 * CHUNK_BYTES, count);
            ReadResult result = log.reader().read(queue.number, queue.next, limits, TagFilter.ALL, sink, scratch);
            long next = result.end() == ReadResult.End.BEFORE_MIN
                    ? log.queues().minOffset(queue.number) // retention deleted the earlier messages
                    : result.nextOffset();
            advanced = next > queue.next;
            queue.next = next;
        }
    }

    /** Returns the offset after the messages that were first stored before the position. */
    private long endBefore(CommitLog log, Queue queue, long position, ReadScratch scratch) {
        long high = log.queues().endBefore(queue.number, position);
        if (high > queue.movedEnd(log) || high <= queue.next) {
            return high;
        }
        long low = Math.max(queue.next, log.queues().minOffset(queue.number));
        for (long probe = high - 1; low < high; probe = (low + high) >>> 1) {
            if (origin(log, queue, probe, scratch) < position) {
                low = probe + 1;
            } else {
                high = probe;
            }
        }
        return high;
    }

    /** Returns the original position of the first message from the offset on; 0 if the offset has expired. */
    private long origin(CommitLog log, Queue queue, long offset, ReadScratch scratch) {
        long[] position = {Long.MAX_VALUE};
        RecordSink sink = (buffer, index, length, at) -> {
            position[0] = origin(log, queue, record.wrap(buffer, index, length));
            return true;
        };
        ReadResult result = log.reader().readUncommitted(queue.number, offset, NEXT_MESSAGE, sink, scratch);
        return result.end() == ReadResult.End.BEFORE_MIN ? 0 : position[0];
    }

    private static long origin(CommitLog log, Queue queue, MessageRecord message) {
        return FormerPosition.origin(log.reader(), log.queues(), queue.number, message);
    }
}
