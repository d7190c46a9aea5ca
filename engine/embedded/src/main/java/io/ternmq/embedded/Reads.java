package io.ternmq.embedded;

import io.ternmq.embedded.message.EmbeddedMessageDecoder;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.ReaderState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Read;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.receive.OffsetReadResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads by offset, with long polling. Thread-safe. */
record Reads(EmbeddedShardAccess access, EmbeddedNode node, EmbeddedMessageDecoder decoder) {

    CompletableFuture<ReadResponse> read(ReadRequest request) {
        PendingRead read = new PendingRead(request);
        access.limit(
                read.result(), new ReadResponse(List.of(), request.offset(), request.history()), request.waitAtMost());
        read.from(request.offset());
        return read.result();
    }

    private final class PendingRead
            extends FutureResponseBuilder<RecordSink, OffsetReadResult, StoredMessage, ReadResponse> {

        private final EmbeddedClient client = node.client();
        private final ReadRequest request;
        private final TopicSubscription subscription;
        private final long untilMs;
        private ReaderState state;

        PendingRead(ReadRequest request) {
            this.request = request;
            this.state = ReaderState.of(request.history());
            this.subscription = Filters.subscription(request.partition().topic(), request.filter());
            this.untilMs = client.shard().timeMs() + request.waitAtMost().toMillis();
        }

        void from(long offset) {
            Read read = new Read(
                            Profile.EMBEDDED,
                            request.group(),
                            subscription,
                            request.partition().id(),
                            offset)
                    .epoch(state.epoch())
                    .count(request.countMax())
                    .waitMs(untilMs - client.shard().timeMs());
            client.messaging().read(client, client.shard(), read, this);
        }

        @Override
        public RecordSink begin(int bytesExpected, boolean isQuick) {
            discard();
            MessageRecord record = new MessageRecord();
            return (buffer, index, length, offset) -> {
                record.wrap(buffer, index, length);
                return messages().add(decoder.of(record, record.reconsumeTimes() + 1));
            };
        }

        /**
         * Continues from the next offset if all messages were filtered out, or if retention has deleted the requested
         * messages.
         */
        @Override
        public void onSuccess(OffsetReadResult end) {
            ReaderState before = state;
            state = new ReaderState(end.epochs().current(), end.queueNo());
            boolean isNewEpoch = before.isOutdatedBy(state.epoch());
            if (!isNewEpoch
                    && before.detail() instanceof Integer queueNo
                    && OffsetReadResult.isRecreated(queueNo, end.queueNo())) {
                discard();
                from(0);
                return;
            }

            boolean shouldContinue = end.kind() == OffsetReadResult.Kind.PASSED_OVER
                    || (end.kind() == OffsetReadResult.Kind.OUT_OF_RANGE && end.nextOffset() < end.maxOffset());
            if (shouldContinue
                    && !isNewEpoch
                    && !isAbandoned()
                    && client.shard().timeMs() < untilMs) {
                from(end.nextOffset());
            } else {
                result().complete(new ReadResponse(messages(), end.nextOffset(), state));
            }
        }
    }
}
