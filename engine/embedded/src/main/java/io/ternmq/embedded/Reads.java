package io.ternmq.embedded;

import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.receive.Read;
import io.ternmq.broker.receive.ReadEnd;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.broker.request.Client;
import io.ternmq.embedded.message.StoredMessages;
import io.ternmq.engine.ReadAnswer;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.StoredMessage;
import io.ternmq.log.RecordSink;
import io.ternmq.protocol.message.MessageRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads by offset, with long polling. Thread-safe. */
final class Reads {

    private static final int BYTES_MAX = 4 << 20;

    private final ShardAccess access;
    private final Receiving receiving;
    private final Client application;
    private final StoredMessages stored;

    Reads(ShardAccess access, Receiving receiving, Client application, StoredMessages stored) {
        this.access = access;
        this.receiving = receiving;
        this.application = application;
        this.stored = stored;
    }

    CompletableFuture<ReadAnswer> read(ReadRequest request) {
        CompletableFuture<ReadAnswer> answer = new CompletableFuture<>();
        access.limit(answer, new ReadAnswer(List.of(), request.offset()), request.waitAtMost());
        Subscription wanted = Filters.subscription(request.partition().topic(), request.filter());
        long untilMs = access.shard().timeMs() + request.waitAtMost().toMillis();
        new Reading(request, wanted, untilMs, answer).from(request.offset());
        return answer;
    }

    /** A read request in progress. */
    private final class Reading extends PromisedAnswer<RecordSink, ReadEnd, StoredMessage, ReadAnswer> {

        private final ReadRequest request;
        private final Subscription wanted;
        private final long untilMs;

        Reading(ReadRequest request, Subscription wanted, long untilMs, CompletableFuture<ReadAnswer> answer) {
            super(answer);
            this.request = request;
            this.wanted = wanted;
            this.untilMs = untilMs;
        }

        void from(long offset) {
            receiving.read(
                    application,
                    new Read(
                            request.group(),
                            request.partition().topic(),
                            request.partition().id(),
                            wanted,
                            true,
                            offset,
                            request.countMax(),
                            BYTES_MAX,
                            Math.max(0, untilMs - access.shard().timeMs()),
                            Read.NOTHING_COMMITTED),
                    this);
        }

        @Override
        public RecordSink begin(int bytesExpected, boolean isQuick) {
            drop();
            MessageRecord record = new MessageRecord();
            return (buffer, index, length, offset) -> {
                record.wrap(buffer, index, length);
                return messages().add(stored.of(record, record.reconsumeTimes() + 1));
            };
        }

        /** Continues from the next offset if all messages were filtered out or the requested ones have expired. */
        @Override
        public void done(ReadEnd end) {
            boolean isToGoOn = end.kind() == ReadEnd.Kind.PASSED_OVER
                    || (end.kind() == ReadEnd.Kind.OUT_OF_RANGE && end.nextOffset() < end.maxOffset());
            if (isToGoOn && !isAbandoned() && access.shard().timeMs() < untilMs) {
                from(end.nextOffset());
            } else {
                result().complete(new ReadAnswer(messages(), end.nextOffset()));
            }
        }
    }
}
