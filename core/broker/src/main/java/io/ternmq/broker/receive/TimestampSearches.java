package io.ternmq.broker.receive;

import io.ternmq.broker.core.Readers;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by their producer's timestamp, which may be in any order. A search reads the partition in short steps
 * on the reader threads, and leaves a summary that lets later searches skip most of it. Thread-safe.
 */
public final class TimestampSearches {
    /** A summary takes 2 KiB. */
    private static final int SUMMARIES_MAX = 1_024;

    private static final ReadLimits STEP = new ReadLimits(4_096, 1 << 20, 16_384);

    /** Of a record or batch of this size, only the header is read unless it has a match. */
    private static final int SKIPPED_BYTES_MIN = 4_096;

    private static final int HEADERS_PER_STEP = 256;

    private final Shard shard;
    private final Readers readers;

    /** By queue number, the least recently used first. */
    private final Map<Integer, TimestampSummary> summaries = new LinkedHashMap<>();

    /** A message that a search has found. */
    public record Match(long offset, long timestampMs) {
        public static final Match NONE = new Match(Offsets.NONE, Offsets.NONE);
    }

    TimestampSearches(Shard shard, Readers readers) {
        this.shard = shard;
        this.readers = readers;
    }

    void findFirst(Client client, int queueNo, long timestampMs, Callback<Match> callback) {
        new Search(client, queueNo, false, timestampMs, callback).submit();
    }

    void findGreatest(Client client, int queueNo, Callback<Match> callback) {
        new Search(client, queueNo, true, Long.MAX_VALUE, callback).submit();
    }

    private synchronized TimestampSummary summary(int queueNo) {
        TimestampSummary known = summaries.remove(queueNo);
        TimestampSummary summary =
                known == null ? new TimestampSummary(shard.queues().minOffset(queueNo)) : known;
        summaries.put(queueNo, summary);
        if (summaries.size() > SUMMARIES_MAX) {
            summaries.remove(summaries.keySet().iterator().next());
        }
        return summary;
    }

    private synchronized void discard(int queueNo, TimestampSummary summary) {
        summaries.remove(queueNo, summary);
    }

    /** A search for the greatest timestamp first completes the summary, and then looks for the summary's maximum. */
    private final class Search {
        private final Client client;
        private final int queueNo;
        private final boolean wantsGreatest;
        private final Callback<Match> callback;
        private final MessageRecord record = new MessageRecord();
        private TimestampSummary summary;
        private boolean isSummarizing;
        private long timestampMs;
        private long next;
        private long end;
        private @Nullable Match match;

        Search(Client client, int queueNo, boolean wantsGreatest, long timestampMs, Callback<Match> callback) {
            this.client = client;
            this.queueNo = queueNo;
            this.wantsGreatest = wantsGreatest;
            this.isSummarizing = wantsGreatest;
            this.timestampMs = timestampMs;
            this.callback = callback;
            this.summary = summary(queueNo);
            this.end = shard.queues().highWatermark(queueNo);
        }

        void submit() {
            if (!client.isOpen()) {
                callback.onRejected(new RejectedException(ErrorCode.STOPPED, "the client has disconnected"));
            } else if (!readers.submit(
                    client.replies(), this::step, () -> callback.onUnknown("the log could not be read"))) {
                callback.onRejected(RejectedException.busy());
            }
        }

        private Completion step(ReadScratch scratch) {
            TimestampSummary locked = summary;
            synchronized (locked) {
                long first = shard.queues().minOffset(queueNo);
                summary.extendTo(first);
                next = summary.skip(Math.max(next, first), timestampMs);
                if (next >= end || (!skipByHeaders(scratch) && !read(scratch))) {
                    onEnd(first);
                }
            }
            Match found = match;
            return found == null ? this::submit : () -> callback.onSuccess(found);
        }

        /**
         * Skips large records that are too old, and returns whether there were any. The header of a batch has its greatest
         * timestamp. That message may be deleted, so a search for the greatest one cannot rely on it.
         */
        private boolean skipByHeaders(ReadScratch scratch) {
            long from = next;
            var entry = new IndexEntries(1);
            for (int i = 0;
                    i < HEADERS_PER_STEP
                            && !wantsGreatest
                            && shard.queues().copyUncommitted(queueNo, next, 1, entry) == 1;
                    i++) {
                long recordEnd = entry.firstOffset() + entry.countInRecord(0) - entry.indexInRecord(0);
                if (!entry.isHole(0)) {
                    DirectBuffer header = entry.storedBytes(0) < SKIPPED_BYTES_MIN
                            ? null
                            : shard.reader().readHeader(entry, 0, scratch);
                    long bornMs = header == null
                            ? Long.MAX_VALUE
                            : header.getLong(MessageRecordLayout.BORN_TIMESTAMP, ByteOrder.BIG_ENDIAN);
                    if (bornMs >= timestampMs) {
                        break;
                    }
                    for (long offset = entry.firstOffset(); offset < recordEnd; offset++) {
                        summary.add(offset, bornMs);
                    }
                }
                next = recordEnd;
                summary.extendTo(next);
            }
            return next > from;
        }

        /** Returns false if nothing is left to read. */
        private boolean read(ReadScratch scratch) {
            ReadResult result = shard.reader().readUncommitted(queueNo, next, STEP, this::examine, scratch);
            if (result.end() == ReadResult.End.BEHIND_MAX) {
                return false; // the topic was deleted
            }
            if (match == null && result.end() != ReadResult.End.BEFORE_MIN) {
                next = result.nextOffset();
                summary.extendTo(next);
                return result.end() != ReadResult.End.QUEUE_END;
            }
            return true;
        }

        private boolean examine(DirectBuffer buffer, int index, int length, long offset) {
            long bornMs = record.wrap(buffer, index, length).bornTimestamp();
            summary.add(offset, bornMs);
            if (bornMs >= timestampMs) {
                match = new Match(offset, bornMs);
            }
            return match == null;
        }

        private void onEnd(long first) {
            next = 0;
            if (isSummarizing) {
                isSummarizing = false;
                timestampMs = summary.max(first);
                end = summary.end();
                match = timestampMs == TimestampSummary.EMPTY ? Match.NONE : null;
            } else if (wantsGreatest) { // the message with the greatest timestamp was deleted
                discard(queueNo, summary);
                summary = summary(queueNo);
                isSummarizing = true;
                timestampMs = Long.MAX_VALUE;
            } else {
                match = Match.NONE;
            }
        }
    }
}
