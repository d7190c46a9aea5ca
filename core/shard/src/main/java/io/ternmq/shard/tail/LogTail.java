package io.ternmq.shard.tail;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.RecordSink;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tails selected topics in chunks. Each chunk contains all messages of those topics within one range of the log, so a
 * single position tracks progress across all queues. Not thread-safe.
 */
public final class LogTail {
    /** The chunk size, measured from the first selected message. */
    private static final int CHUNK_BYTES = 1024 * 1024;

    private static final int COUNT_MAX = 4_096;

    private final TopicSelection selection;
    private final IndexEntries entry = new IndexEntries(1);
    private final MessageRecord record = new MessageRecord();
    private final List<Queue> queues = new ArrayList<>();
    private @Nullable CommitLog seenLog;
    private @Nullable Catalog seenCatalog;
    private long seenTopics;
    private long seenSelection;
    private long seenTo;

    /** A queue and its first unread offset. */
    private static final class Queue {
        private final int number;
        private long next;

        Queue(int number, long next) {
            this.number = number;
            this.next = next;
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
     * @param from the position to resume from; at most the committed position
     * @param consumer receives each message, in order within a queue; the record is valid only during the call
     * @return the position to resume from next
     */
    public long read(CommitLog log, Catalog catalog, long from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        long committed =
                log.committedPosition(); // read before the catalog, so that every committed message's topic is known
        findQueues(log, catalog, from);
        seenTo = -1; // if a read throws, the next one starts with new cursors
        long first = Math.max(from, firstPosition(log.queues()));
        long end = first >= committed ? committed : Math.min(committed, first + CHUNK_BYTES);
        if (first < committed) {
            for (Queue queue : queues) {
                read(log, queue, end, consumer, scratch);
            }
        }
        seenTo = end;
        return end;
    }

    /**
     * Updates the cached list of queues to read. The list is rebuilt after any topic change, because a topic may have
     * been recreated with the same queue ids.
     */
    private void findQueues(CommitLog log, Catalog catalog, long from) {
        long topicsNow = catalog.version();
        long selectionNow = selection.version();
        if (log == seenLog
                && catalog == seenCatalog
                && topicsNow == seenTopics
                && selectionNow == seenSelection
                && from == seenTo) {
            return;
        }
        queues.clear();
        for (Topic topic : catalog.topics()) {
            if (selection.include(topic.name())
                    && Permission.isReadable(topic.config().permission())) {
                for (int number : topic.queueNos()) {
                    queues.add(new Queue(number, log.queues().endBefore(number, from)));
                }
            }
        }
        seenLog = log;
        seenCatalog = catalog;
        seenTopics = topicsNow;
        seenSelection = selectionNow;
    }

    /** Returns the position of the first unread message, or {@link Long#MAX_VALUE} if there is none. */
    private long firstPosition(QueueIndex index) {
        long first = Long.MAX_VALUE;
        for (Queue queue : queues) {
            if (index.maxOffset(queue.number) > queue.next && index.copy(queue.number, queue.next, 1, entry) > 0) {
                first = Math.min(first, entry.position(0));
            }
        }
        return first;
    }

    private void read(CommitLog log, Queue queue, long end, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        RecordSink sink = (buffer, index, length, offset) -> {
            boolean isBefore = record.wrap(buffer, index, length).position() < end;
            if (isBefore) {
                consumer.accept(record);
            }
            return isBefore;
        };
        long until = log.queues().endBefore(queue.number, end);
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
}
