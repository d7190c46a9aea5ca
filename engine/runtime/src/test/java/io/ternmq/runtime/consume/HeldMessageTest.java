package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.Partition;
import io.ternmq.engine.CallsInFlight;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.runtime.StandInEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HeldMessageTest {

    private static final Instant LATER = Instant.EPOCH.plusSeconds(60);

    private final StandInEngine engine = new StandInEngine();
    private final Queue<CompletableFuture<Void>> answers = new ArrayDeque<>(List.of(
            CompletableFuture.failedFuture(new BusyException("full")), CompletableFuture.completedFuture(null)));
    private final List<Object> buried = new ArrayList<>();
    private final StandInMember member = new StandInMember() {
        @Override
        public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
            return CompletableFuture.completedFuture(
                    new LeasedMessage(lease.message(), lease.deadline(), lease.handle() + "+"));
        }

        @Override
        public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
            buried.add(lease.handle());
            return answers.remove();
        }
    };

    private static LeasedMessage lease() {
        return lease(0);
    }

    private static LeasedMessage lease(int bodyBytes) {
        StoredMessage.SenderHeaders none =
                new StoredMessage.SenderHeaders(List.of(), Optional.empty(), Optional.empty(), Optional.empty(), 0);
        StoredMessage message = new StoredMessage(
                new Partition("orders", "a", 0),
                0,
                "m",
                new byte[bodyBytes],
                none,
                Map.of(),
                1,
                Instant.EPOCH,
                Instant.EPOCH,
                StoredFields.NONE);
        return new LeasedMessage(message, LATER, "lease");
    }

    @Test
    void aFailedAcknowledgementIsRetried() {
        StandInMember busyOnce = new StandInMember() {
            @Override
            public CompletableFuture<Void> ack(LeasedMessage lease) {
                return answers.remove();
            }
        };

        new HeldBatch(
                        engine,
                        busyOnce,
                        List.of(lease()),
                        DeliveryMode.PLAIN,
                        new CallsInFlight(),
                        new FailureLog((_, _) -> () -> {}))
                .messages()
                .get(0)
                .ack();
        engine.scheduled.remove().run();

        assertThat(answers).isEmpty();
        assertThat(engine.scheduled).isEmpty();
    }

    /** The listener runs inside the engine, among those of other messages. */
    @Test
    void anAcknowledgementThatFailsAfterTheEngineClosedThrowsNothing() {
        StandInEngine closed = new StandInEngine() {
            @Override
            public Scheduled schedule(Duration delay, Runnable task) {
                throw new ClosedException("closed");
            }
        };
        HeldMessage held = new HeldBatch(
                        closed,
                        member,
                        List.of(lease()),
                        DeliveryMode.PLAIN,
                        new CallsInFlight(),
                        new FailureLog((_, _) -> () -> {}))
                .messages()
                .get(0);

        assertThatCode(() -> held.onAckFailed(new ClosedException("closed"))).doesNotThrowAnyException();
    }

    @Test
    void aRoundOfRenewalsHasABoundedNumberInFlightAndReachesEveryLease() {
        Queue<CompletableFuture<LeasedMessage>> inFlight = new ArrayDeque<>();
        StandInMember slow = new StandInMember() {
            @Override
            public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
                var renewal = new CompletableFuture<LeasedMessage>();
                inFlight.add(renewal);
                return renewal;
            }
        };
        HeldBatch batch = batchOf(slow, Collections.nCopies(3 * LeaseRenewals.IN_FLIGHT_MAX, lease()));

        LeaseRenewals.start(batch.messages(), Duration.ofMinutes(1));

        int count = 0;
        for (; !inFlight.isEmpty(); count++) {
            assertThat(inFlight.size()).isLessThanOrEqualTo(LeaseRenewals.IN_FLIGHT_MAX);
            inFlight.remove().complete(lease());
        }
        assertThat(count).isEqualTo(batch.messages().size());
    }

    @Test
    void oneSlowMessageDoesNotKeepItsWholeReceiveInMemory() {
        HeldBatch batch = batchOf(member, Collections.nCopies(256, lease(32 << 10)));
        List<HeldMessage> all = batch.messages();
        long bytes = batch.contentBytes();

        for (HeldMessage each : all.subList(1, all.size())) {
            bytes -= batch.finish(each) ? batch.dropFinished() : 0;
        }

        assertThat(batch.messages()).containsExactly(all.get(0));
        assertThat(bytes).isEqualTo(all.get(0).message().contentBytes());
    }

    private HeldBatch batchOf(StandInMember holder, List<LeasedMessage> leases) {
        return new HeldBatch(
                engine, holder, leases, DeliveryMode.PLAIN, new CallsInFlight(), new FailureLog(engine::schedule));
    }

    @Test
    void failedDeadLetterMoveIsRetriedWithTheCurrentHandle() {
        HeldBatch batch = new HeldBatch(
                engine,
                member,
                List.of(lease()),
                DeliveryMode.PLAIN,
                new CallsInFlight(),
                new FailureLog((_, _) -> () -> {}));
        batch.messages().get(0).deadLetter("why");
        engine.scheduled.remove().run();
        assertThat(buried).containsExactly("lease+", "lease++");
        assertThat(engine.scheduled).isEmpty();
    }
}
