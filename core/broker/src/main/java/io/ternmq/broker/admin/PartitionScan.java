package io.ternmq.broker.admin;

import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.common.MergedScan;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.ScanCursor;
import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.TagHash;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Scans a partition forwards or backwards for messages that match a filter. Not thread-safe. */
final class PartitionScan implements MergedScan.Source<MessageView> {
    private static final int STEP_COUNT = 256;
    private static final int STEP_BYTES = 1024 * 1024;

    /**
     * The maximum body size kept for a peeked message. A query buffers the next messages of every partition, so the
     * rest of a body is read only when the message is taken.
     */
    private static final int PEEKED_BYTES_MAX = 16 * 1024;

    /** A generous estimate of the heap that one byte of stored properties takes as map entries and strings. */
    private static final long PROPERTY_EXPANSION = 32;

    private final LogReader reader;
    private final QueueIndex queues;
    private final ReadScratch scratch;
    private final ShardAccess access;
    private final int queueNo;
    private final MessageQuery query;
    private final Predicate<MessageRecord> filter;
    private final TagFilter tags;
    private final Budget budget;
    private final MessageRecord record = new MessageRecord();
    private final long begin;
    private final long end;
    private final Share share;
    private final Queue<MessageView> found = new ArrayDeque<>();
    private long at;

    /** The size of what the current step has found. */
    private long foundBytes;

    /** How much one step may find. Each read looks at the index and verifies a batch, so it should find many. */
    record Share(int countMax, int bytesMax) {
        /** Divides a page among its partitions. Each can always find one message. */
        static Share of(int limit, int partitionCount) {
            int count = Math.max(1, partitionCount);
            return new Share(Math.max(1, limit / count), Math.max(1, STEP_BYTES / count));
        }
    }

    /** The remaining scan budget of one request, shared by all its scans. */
    static final class Budget {
        private long count;
        private long bytes;

        Budget(long count, long bytes) {
            this.count = count;
            this.bytes = bytes;
        }

        void spend(long moreCount, long moreBytes) {
            count -= moreCount;
            bytes -= moreBytes;
        }

        boolean isSpent() {
            return count <= 0 || bytes <= 0;
        }
    }

    PartitionScan(
            ShardAccess shard,
            int queueNo,
            ScanCursor.Window window,
            MessageQuery query,
            Predicate<MessageRecord> isWanted,
            Budget budget,
            Share share) {
        this.share = share;
        this.reader = shard.reader();
        this.queues = shard.shard().queues();
        this.scratch = shard.scratch();
        this.access = shard;
        this.queueNo = queueNo;
        this.begin = window.begin();
        this.end = window.end();
        this.at = query.newestFirst() ? end : begin;
        this.query = query;
        this.filter = MessageViews.compile(query.filter()).and(isWanted);
        String tag = query.filter().tag();
        int tagHash = tag == null ? 0 : TagHash.of(tag);
        this.tags = tagHash == 0 ? TagFilter.ALL : hash -> hash == tagHash;
        this.budget = budget;
    }

    @Override
    public @Nullable MessageView peek() {
        while (found.isEmpty() && !isFinished() && !budget.isSpent()) {
            foundBytes = 0;
            if (query.newestFirst()) {
                stepBack();
            } else {
                stepForward();
            }
        }
        return found.peek();
    }

    @Override
    public boolean isFinished() {
        return found.isEmpty() && (query.newestFirst() ? at <= begin : at >= end);
    }

    @Override
    public int id() {
        return queueNo;
    }

    @Override
    public boolean matches(MessageView peeked) {
        return true; // peek() has applied the filter
    }

    @Override
    public boolean addTo(PageSize size, MessageView peeked) {
        return size.add(peeked, bodyBytes(peeked));
    }

    /** Returns the size of the body that {@link #take} returns for a peeked message. */
    private int bodyBytes(MessageView peeked) {
        return Math.min(peeked.bodyBytes(), query.bodyBytesMax());
    }

    /** Consumes the peeked message and returns it with as much of its body as the query requests. */
    @Override
    public MessageView take(MessageView peeked) {
        found.remove();
        MessageView whole = peeked.body().length < bodyBytes(peeked)
                ? reader.readOne(
                        queueNo,
                        peeked.offset(),
                        scratch,
                        stored -> MessageViews.of(stored, query.bodyBytesMax(), access))
                : null;
        return whole == null ? peeked : whole; // a message that was deleted after the peek stays truncated
    }

    @Override
    public long position() {
        MessageView next = found.peek();
        if (next == null) {
            return at;
        }
        return query.newestFirst() ? next.offset() + 1 : next.offset();
    }

    @Override
    public long remaining() {
        return query.newestFirst() ? position() - begin : end - position();
    }

    private void stepForward() {
        int count = (int) Math.min(STEP_COUNT, end - at);
        ReadResult result =
                reader.read(queueNo, at, new ReadLimits(count, STEP_BYTES, count), tags, this::examine, scratch);
        boolean isStuck = result.end() == ReadResult.End.BEFORE_MIN || result.nextOffset() <= at;
        budget.spend(Math.max(1, Math.min(count, result.nextOffset() - at)), found.isEmpty() ? result.bytes() : 0);
        at = isStuck ? at + 1 : Math.min(end, result.nextOffset());
    }

    /** Examines one record. Returns false, which stops the read, once the step has found its share. */
    private boolean examine(DirectBuffer buffer, int index, int length, long offset) {
        if (found.size() >= share.countMax || foundBytes >= share.bytesMax || offset >= end) {
            return false;
        }
        if (access.mayRead(record.wrap(buffer, index, length)) && filter.test(record)) {
            MessageView view = MessageViews.of(record, Math.min(query.bodyBytesMax(), PEEKED_BYTES_MAX), access);
            found.add(view);
            foundBytes += view.body().length + PROPERTY_EXPANSION * record.propertiesLength();
        }
        return true;
    }

    private void stepBack() {
        long from = at;
        while (at > begin && from - at < STEP_COUNT && queues.isRemoved(queueNo, at - 1)) {
            at--;
        }
        if (at < from) {
            budget.spend(1, 0);
            return;
        }
        at--;
        ReadResult result = reader.read(
                queueNo,
                at,
                ReadLimits.ONE,
                tags,
                (buffer, index, length, offset) -> offset == at && examine(buffer, index, length, offset),
                scratch);
        budget.spend(1, found.isEmpty() ? result.bytes() : 0);
    }
}
