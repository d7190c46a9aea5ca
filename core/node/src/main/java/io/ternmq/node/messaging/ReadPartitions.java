package io.ternmq.node.messaging;

import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.receive.TransactionMarker;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions of one shard, one after the other and without waiting, and puts their records into the client's response memory.
 *
 * @param bytesMax 0 to get only the offset ranges
 * @param isFirst whether the fetch has no record yet, so that the next one may exceed the limit
 */
record ReadPartitions(
        Profile profile,
        String group,
        List<Fetch.Position> positions,
        int bytesMax,
        boolean isFirst,
        boolean readsUncommitted)
        implements ShardRequest<Fetched> {

    @Override
    public void execute(LocalShard shard, Client client, Callback<Fetched> callback) {
        new Reader(BrokerServices.of(shard).consume, client, callback).advance();
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }

    @Override
    public Fetched withoutMessages(Fetched fetched) {
        List<Fetched.Part> parts = new ArrayList<>();
        for (Fetched.Part part : fetched.parts()) {
            long offset = positions.get(parts.size()).offset();
            var heldBack = new OffsetReadResult(
                    OffsetReadResult.Kind.PASSED_OVER,
                    offset,
                    part.result().minOffset(),
                    part.result().maxOffset(),
                    OffsetReadResult.UNKNOWN_QUEUE,
                    EpochHistory.NONE,
                    part.result().unstableCount());
            parts.add(part.sizeBytes() == 0 ? part : Fetched.Part.empty(heldBack));
        }
        return new Fetched(parts);
    }

    private final class Reader
            implements ResponseCollector<RecordSink, OffsetReadResult>, ResponseCollector.WithMarkers {
        private final ConsumeService consume;
        private final Client client;
        private final Callback<Fetched> callback;
        private final List<Fetched.Part> parts = new ArrayList<>();
        private @Nullable BatchCollector collector;
        private List<TransactionMarker> markers = List.of();
        private long partsBytes;
        private int startedCount;
        private boolean isAdvancing;
        private boolean isFull = bytesMax == 0;

        Reader(ConsumeService consume, Client client, Callback<Fetched> callback) {
            this.consume = consume;
            this.client = client;
            this.callback = callback;
        }

        /** Loops instead of recursing, because a read from the page cache completes before it returns. */
        void advance() {
            if (isAdvancing) {
                return;
            }
            isAdvancing = true;
            while (parts.size() == startedCount && startedCount < positions.size()) {
                Fetch.Position position = positions.get(startedCount++);
                boolean isPaused = isPaused(position);
                if (isFull || isPaused) {
                    parts.add(withRangeOnly(position, isPaused));
                } else {
                    read(position, position.offset());
                }
            }
            isAdvancing = false;
            if (parts.size() == positions.size()) {
                callback.onSuccess(new Fetched(parts));
            }
        }

        private boolean isPaused(Fetch.Position position) {
            return consume.pausedMembers().includes(client, position.topic(), position.queueId());
        }

        /** @param isPaused hides the queue's number, so that records which were read ahead do not count as valid */
        private Fetched.Part withRangeOnly(Fetch.Position position, boolean isPaused) {
            try {
                int queueNo = consume.check(client, group, position.topic(), position.queueId())
                        .queueNo(position.queueId());
                Offsets.Range range = consume.offsets().range(client, position.topic(), position.queueId());
                var result = new OffsetReadResult(
                        OffsetReadResult.Kind.NOTHING,
                        position.offset(),
                        startOffset(position),
                        range.end(),
                        isPaused ? OffsetReadResult.UNKNOWN_QUEUE : queueNo,
                        EpochHistory.NONE,
                        range.unstableCount());
                return Fetched.Part.empty(result);
            } catch (RejectedException rejection) {
                return Fetched.Part.failed(position, rejection);
            }
        }

        private long startOffset(Fetch.Position position) {
            return consume.offsets().start(client, position.topic(), position.queueId());
        }

        private void read(Fetch.Position position, long offset) {
            var all = TopicSubscription.parse(
                    position.topic(), TopicSubscription.TYPE_TAG, TopicSubscription.EVERYTHING, 0);
            Read read = new Read(profile, group, all, position.queueId(), offset)
                    .uncommitted(readsUncommitted)
                    .count(Integer.MAX_VALUE)
                    .bytes((int) Math.min(position.bytesMax(), bytesMax - partsBytes));
            consume.read(client, read.toRequest(), this);
        }

        @Override
        public RecordSink begin(int bytesExpected, boolean onEventLoop) {
            discard();
            collector = new BatchCollector(
                    client.responseMemory(), bytesExpected, bytesMax - partsBytes, isFirst && partsBytes == 0);
            return collector;
        }

        @Override
        public boolean chargesQuota() {
            return true;
        }

        @Override
        public void discard() {
            var _ = takeRecords();
            markers = List.of();
        }

        private ByteBuffer takeRecords() {
            ByteBuffer records = collector == null ? Fetched.NO_RECORDS : collector.finish();
            collector = null;
            return records;
        }

        @Override
        public void onMarkers(List<TransactionMarker> found) {
            markers = found;
        }

        @Override
        public void onSuccess(OffsetReadResult result) {
            Fetch.Position position = current();
            if (isPaused(position)) { // since the read began
                add(withRangeOnly(position, true));
                return;
            }
            long start;
            try {
                start = startOffset(position);
            } catch (RejectedException deleted) {
                onRejected(deleted);
                return;
            }
            boolean isCompactedAway = start <= position.offset() && position.offset() < result.minOffset();
            OffsetReadResult.Kind kind = result.kind();
            if (isCompactedAway && kind == OffsetReadResult.Kind.OUT_OF_RANGE) {
                read(position, result.minOffset());
                return;
            }
            if (isCompactedAway && kind == OffsetReadResult.Kind.NOTHING) {
                kind = OffsetReadResult.Kind.PASSED_OVER;
            }
            onRead(new OffsetReadResult(
                    kind,
                    result.nextOffset(),
                    Math.min(start, result.minOffset()),
                    result.maxOffset(),
                    result.queueNo(),
                    result.epochs(),
                    result.unstableCount()));
        }

        private void onRead(OffsetReadResult result) {
            var part = new Fetched.Part(result, takeRecords(), markers, null, "");
            partsBytes += part.sizeBytes();
            // The record did not fit, or the reader is throttled. The next partitions would fare no better.
            boolean isHeldBack = result.kind() == OffsetReadResult.Kind.PASSED_OVER
                    && result.nextOffset() == current().offset();
            isFull = isHeldBack || partsBytes >= bytesMax;
            add(part);
        }

        @Override
        public void onRejected(RejectedException rejection) {
            add(Fetched.Part.failed(current(), rejection));
        }

        @Override
        public void onUnknown(String detail) {
            onRejected(new RejectedException(ErrorCode.FAILED, detail));
        }

        private Fetch.Position current() {
            return positions.get(parts.size());
        }

        private void add(Fetched.Part part) {
            parts.add(part);
            discard();
            advance();
        }
    }
}
