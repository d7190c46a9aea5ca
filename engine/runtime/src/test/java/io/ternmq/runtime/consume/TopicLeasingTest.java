package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Filter;
import io.ternmq.MessageHandler;
import io.ternmq.Partition;
import io.ternmq.Retry;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.StandInEngine;
import io.ternmq.runtime.message.ContextPropagation;
import io.ternmq.runtime.message.Converters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicLeasingTest {

    private static final Duration INVISIBLE = Duration.ofSeconds(60);

    private long nowNs;
    private int batchSize = 1;
    private final StandInEngine engine = new StandInEngine() {
        @Override
        public long nanoTime() {
            return nowNs;
        }
    };
    private final Member member = new Member();
    private final List<Long> handled = new ArrayList<>();
    /** What handlers' executor was given and the test runs. */
    private final Queue<Runnable> threads = new ArrayDeque<>();

    @Test
    void moreIsAskedForAtATimeWhenHandlersAreQuick() {
        begin(false, threads::add);
        List<Integer> counts = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            counts.add(member.asked.remove().countMax());
            nowNs += Duration.ofMillis(10).toNanos();
            member.give(counts.get(round));
            runAll();
        }
        assertThat(counts).first().isEqualTo(32);
        assertThat(counts).last().isEqualTo(GroupMember.RECEIVE_MAX);
        assertThat(member.acked).isEqualTo(handled);
    }

    @Test
    void whileABacklogIsDrainedThreeReceivesAreInFlightWithinTheBudget() {
        member.receiveMax = 1_000;
        TopicLeasing leasing = begin(false, threads::add);
        drainUntilThreeAreInFlight();

        long before = member.nextOffset;
        while (member.openCount() > 0) { // the handlers are stuck
            assertThat(member.openCount()).isLessThanOrEqualTo(3);
            member.giveAll();
        }

        assertThat(member.nextOffset - before).isBetween(3_000L, 3_000L + 32);
        assertThat(leasing.stop()).isDone();
        assertThat(member.putBack).hasSize((int) (member.nextOffset - before));
    }

    @Test
    void whenFastHandlersStallAllButTheOldestFewMessagesAreReleased() {
        long first = stallDuringABacklog();

        elapse(PrefetchBudget.CHECK_INTERVAL);
        elapse(PrefetchBudget.CHECK_INTERVAL);

        assertThat(member.putBack.stream().sorted().toList())
                .isEqualTo(
                        LongStream.range(first + 32, member.nextOffset).boxed().toList());
        assertThat(member.openCount()).isZero();
        handled.clear();
        runAll();
        assertThat(handled)
                .isEqualTo(LongStream.range(first, first + 32).boxed().toList());
        assertThat(member.oldest().getValue().countMax())
                .as("released messages do not count as handled")
                .isLessThanOrEqualTo(32);
    }

    @Test
    void nothingIsReleasedIfThatWouldCountAsAnAttempt() {
        member.releasesFreely = false;
        var _ = stallDuringABacklog();

        elapse(PrefetchBudget.CHECK_INTERVAL);
        elapse(PrefetchBudget.CHECK_INTERVAL);

        assertThat(member.putBack).isEmpty();
    }

    @Test
    void thePaceOfAnIdleConsumerIsNotChecked() {
        var _ = stallDuringABacklog();
        runAll();

        elapse(PrefetchBudget.CHECK_INTERVAL);

        assertThat(member.putBack).isEmpty();
        assertThat(engine.scheduled).as("only the renewal").hasSize(1);
    }

    /** Returns the offset of the first message that is not handled. */
    private long stallDuringABacklog() {
        member.receiveMax = 1_000;
        begin(false, threads::add);
        drainUntilThreeAreInFlight();
        long first = member.nextOffset;
        while (member.openCount() > 0) {
            member.giveAll();
        }
        return first;
    }

    private void elapse(Duration time) {
        nowNs += time.toNanos();
        for (int due = engine.scheduled.size(); due > 0; due--) {
            engine.scheduled.remove().run();
        }
    }

    @Test
    void onceTheBacklogIsDrainedOneReceiveWaits() {
        member.receiveMax = 1_000;
        begin(false, threads::add);
        drainUntilThreeAreInFlight();

        member.give(3);
        member.give(0);
        runAll();

        assertThat(member.openCount()).isOne();
    }

    @Test
    void onlyTheReceiveAfterABacklogIsALongPoll() {
        member.receiveMax = 1_000;
        begin(false, threads::add);
        drainUntilThreeAreInFlight();
        assertThat(member.open.values())
                .allMatch(request -> request.waitAtMost().isZero());

        member.give(0);
        member.give(0);
        member.give(0);

        assertThat(member.openCount()).isOne();
        assertThat(member.oldest().getValue().waitAtMost()).isPositive();
    }

    @Test
    void stoppingDuringABacklogReleasesTheMessagesThatAreOnTheirWay() {
        member.receiveMax = 1_000;
        TopicLeasing leasing = begin(false, threads::add);
        drainUntilThreeAreInFlight();

        CompletableFuture<Void> stopped = leasing.stop();
        member.give(1_000);

        assertThat(member.putBack).hasSize(1_000);
        assertThat(stopped).isNotDone();
        List.copyOf(engine.scheduled).forEach(Runnable::run);
        assertThat(stopped).isDone();
        assertThat(member.openCount()).isZero();
    }

    @Test
    void pausingCancelsAllReceives() {
        member.receiveMax = 1_000;
        TopicLeasing leasing = begin(false, threads::add);
        drainUntilThreeAreInFlight();

        leasing.pause();

        assertThat(member.openCount()).isZero();
    }

    @Test
    void aMessageIsAcknowledgedBeforeTheNextHandlerStarts() {
        begin(false, threads::add);
        member.beforeAck =
                lease -> assertThat(handled).last().isEqualTo(lease.message().offset());

        member.give(32);
        runAll();

        assertThat(member.acked).hasSize(32);
    }

    private void drainUntilThreeAreInFlight() {
        for (int round = 0; round < 4 && member.openCount() < 3; round++) {
            nowNs += Duration.ofMillis(10).toNanos();
            member.giveAll();
            runAll();
        }
        assertThat(member.openCount()).isEqualTo(3);
    }

    @Test
    void anOrderedConsumerRequestsOneBatchPerKeyUntilItsHandlersProveFast() {
        begin(true, threads::add);
        assertThat(member.asked.element().perKeyMax()).isOne();
        for (int round = 0; round < 10; round++) {
            nowNs += Duration.ofMillis(20).toNanos();
            member.give(16);
            runAll();
        }
        assertThat(member.asked)
                .last()
                .extracting(GroupMember.LeaseRequest::perKeyMax)
                .isEqualTo(KeyRuns.LENGTH_MAX);
        assertThat(handled).hasSize(160).isSorted();
    }

    @Test
    void noLeaseIsRequestedWhileHandlersHaveEnoughMessages() {
        begin(false, threads::add);
        var _ = member.asked.remove();
        member.give(32);
        assertThat(member.asked).isEmpty();
        runAll();
        assertThat(member.asked).hasSize(1);
    }

    @Test
    void messagesRejectedByTheExecutorAreReleasedAndPollingBacksOff() {
        TopicLeasing leasing = begin(false, task -> {
            throw new RejectedExecutionException("closed");
        });
        member.give(3);
        assertThat(member.putBack).containsExactly(0L, 1L, 2L);
        assertThat(member.asked).hasSize(1);
        List.copyOf(engine.scheduled).forEach(Runnable::run);
        assertThat(member.asked).hasSize(2);
        assertThat(leasing.stop()).isDone();
    }

    @Test
    void prefetchedMessagesAreReleasedOnClose() {
        TopicLeasing leasing = begin(false, threads::add);
        member.give(3);
        assertThat(leasing.stop()).isDone();
        assertThat(member.putBack).containsExactly(0L, 1L, 2L);
        runAll();
        assertThat(handled).isEmpty();
    }

    /** Others have gone on with its ordering group by then. */
    @Test
    void messageWhoseLeaseExpiredInTheBufferIsNotHandled() {
        begin(true, threads::add);
        member.deadline = engine.clock().instant().minusMillis(1);
        member.give(3);
        member.give(0);
        runAll();
        assertThat(handled).isEmpty();
        assertThat(member.putBack).containsExactly(0L, 1L, 2L);
    }

    @Test
    void queuedMessagesAreReleasedWhenTheExecutorShutsDown() {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        executor.execute(TopicLeasingTest::awaitInterrupt);
        begin(false, executor);
        var _ = member.asked.remove();
        member.give(32);
        assertThat(executor.shutdownNow()).isNotEmpty();
        engine.scheduled.remove().run();
        assertThat(member.putBack).hasSize(32);
        assertThat(handled).isEmpty();
        assertThat(member.asked).isEmpty();
    }

    @Test
    void leaseBeingRenewedIsEndedWithItsNewHandle() {
        begin(false, threads::add);
        member.deadline = engine.clock().instant();
        member.give(1);
        engine.scheduled.remove().run();
        assertThat(member.extending).hasSize(1);
        runAll();
        assertThat(handled).containsExactly(0L);
        assertThat(member.acked).isEmpty();
        LeasedMessage lease = lease(0, Instant.EPOCH);
        member.extending.get(0).complete(new LeasedMessage(lease.message(), lease.deadline(), "renewed"));
        assertThat(member.acked).containsExactly(0L);
        assertThat(member.lastHandle).isEqualTo("renewed");
    }

    @ParameterizedTest
    @CsvSource({"false, false, 0", "true, false, 1", "false, true, 1"})
    void aTimedOutHandlerKeepsItsLeaseOnlyInAnOrderedOrAFairGroup(boolean isOrdered, boolean isFair, int renewals) {
        member.mode = new DeliveryMode(isOrdered ? Ordering.ALL : Ordering.NONE, isFair ? "tenant" : "", false, false);
        begin(isOrdered, threads::add, Optional.of(Duration.ofSeconds(1)), message -> {
            Runnable renewal = engine.scheduled.remove();
            engine.scheduled.remove().run(); // the timeout
            renewal.run();
        });
        member.deadline = engine.clock().instant();
        member.give(1);
        runAll();

        assertThat(member.extending).hasSize(renewals);
        member.extending.forEach(each -> each.complete(lease(0, Instant.EPOCH.plus(INVISIBLE))));
        assertThat(member.retried).singleElement().asString().contains("took longer");
    }

    @ParameterizedTest
    @CsvSource({"true, 1000, 30", "true, 1001, 1", "false, 1001, 30"})
    void messagesOfAKeyWithARateDoNotStartTogetherAfterAWait(boolean hasRates, long waitMs, int startedCount) {
        member.mode = new DeliveryMode(Ordering.NONE, "tenant", hasRates, false);
        begin(false, threads::add);
        member.give(30);
        nowNs += Duration.ofMillis(waitMs).toNanos();
        runAll();

        assertThat(handled).hasSize(startedCount);
        assertThat(member.putBack).hasSize(30 - startedCount).doesNotContainAnyElementsOf(handled);
        assertThat(member.openCount()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"1, 10, 6", "10, 95, 60"})
    void aGroupWithRatesReceivesOnlyForFreeHandlers(int size, int firstCount, int freeCount) {
        batchSize = size;
        member.mode = new DeliveryMode(Ordering.NONE, "tenant", true, false);
        begin(false, threads::add);
        member.asked.clear();
        member.give(firstCount);
        assertThat(member.asked).map(request -> request.countMax()).containsExactly(freeCount);
        member.give(freeCount);
        assertThat(member.openCount()).isZero();
        runAll();
        assertThat(member.openCount()).isOne();
    }

    @Test
    void aLeaseThatCouldNotBeRenewedIsRenewedLater() {
        begin(false, threads::add);
        member.deadline = engine.clock().instant();
        member.give(1);
        engine.scheduled.remove().run();
        member.extending.get(0).completeExceptionally(new IllegalStateException("not now"));
        engine.scheduled.remove().run();
        assertThat(member.extending).hasSize(2);
    }

    @Test
    void aMessageThatMayKillTheProcessIsLeasedAndHandledAlone() {
        begin(false, threads::add);
        member.give(2);
        member.oldest().getKey().complete(List.of(suspect(7), suspect(8)));
        assertThat(member.putBack).containsExactlyInAnyOrder(0L, 1L, 7L, 8L);
        assertThat(member.oldest().getValue().countMax()).isOne();

        member.give(1);
        member.oldest().getKey().complete(List.of(suspect(7)));
        assertThat(member.openCount()).isZero();
        runAll();
        assertThat(handled).containsExactly(7L);

        member.give(1);
        assertThat(member.oldest().getValue().countMax()).isGreaterThan(1);
    }

    /** A database delivers a released message again before any later one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 31, 63, 64, 200})
    void messagesBeforeASuspectKeepNeitherItNorThemselvesFromBeingHandled(int suspectOffset) {
        begin(false, threads::add);
        member.oldest().getKey().complete(List.of(suspect(suspectOffset)));
        var free = new TreeSet<>(LongStream.range(0, suspectOffset).boxed().toList());
        member.beforeAck = lease -> assertThat(lease.message().offset() != suspectOffset
                        || free.size() + member.putBack.size() + member.acked.size() == suspectOffset)
                .as("no other message is leased with the suspect")
                .isTrue();

        for (int receives = 0; receives < 300 && handled.size() <= suspectOffset; receives++) {
            free.addAll(member.putBack);
            member.putBack.clear();
            List<Long> offsets =
                    free.stream().limit(member.oldest().getValue().countMax()).toList();
            offsets.forEach(free::remove);
            member.oldest()
                    .getKey()
                    .complete(offsets.stream()
                            .map(offset -> offset == suspectOffset ? suspect(offset) : lease(offset, member.deadline))
                            .toList());
            runAll();
        }

        assertThat(handled.stream().sorted())
                .isEqualTo(LongStream.rangeClosed(0, suspectOffset).boxed().toList());
    }

    @Test
    void skippedMessagesAreHandledIfTheSuspectDoesNotReturn() {
        begin(false, threads::add);
        member.oldest().getKey().complete(List.of(suspect(7)));
        member.give(1);
        member.give(1);
        runAll();
        assertThat(handled).isEmpty();

        elapse(Duration.ofSeconds(5));
        runAll();

        assertThat(handled).containsExactly(0L, 1L);
    }

    @Test
    void skippedMessagesAreReleasedOnClose() {
        TopicLeasing leasing = begin(false, threads::add);
        member.oldest().getKey().complete(List.of(suspect(7)));
        member.give(1);

        assertThat(leasing.stop()).isDone();

        assertThat(member.putBack).containsExactly(7L, 0L);
    }

    @Test
    void receivingResumesIfAnIsolatedMessageTakesTooLong() {
        begin(false, threads::add);
        member.oldest().getKey().complete(List.of(suspect(7)));
        member.oldest().getKey().complete(List.of(suspect(7)));
        assertThat(member.openCount()).isZero();
        List.copyOf(engine.scheduled).forEach(Runnable::run);
        assertThat(member.openCount()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"true, 0 2 1 3", "false, 0 1 2 3"})
    void orderingKeysAreSeparatedOnlyIfTheEngineOrdersByKey(boolean ordersByKey, String order) {
        member.ordersByKey = ordersByKey;
        begin(true, threads::add);

        member.oldest().getKey().complete(List.of(keyed(0, "a"), keyed(1, "b"), keyed(2, "a"), keyed(3, "b")));
        threads.remove().run();

        assertThat(handled).map(String::valueOf).containsExactly(order.split(" ", -1));
    }

    private LeasedMessage keyed(long offset, String key) {
        return lease(offset, member.deadline, Optional.of(key));
    }

    private LeasedMessage suspect(long offset) {
        StoredMessage message = lease(offset, member.deadline).message().withAttempt(3);
        return new LeasedMessage(message, member.deadline, "handle", LeaseExpiry.EXPIRED);
    }

    private TopicLeasing begin(boolean ordered, Executor executor) {
        return begin(ordered, executor, Optional.empty(), message -> handled.add(message.offset()));
    }

    private TopicLeasing begin(boolean ordered, Executor executor, Optional<Duration> timeout, MessageHandler handler) {
        TopicPlan topic = new TopicPlan("orders", Filter.all(), batchSize, messages -> handler.handle(messages.get(0)));
        ConsumerPlan.Options options = new ConsumerPlan.Options(
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Duration.ZERO,
                timeout);
        ConsumerPlan plan = new ConsumerPlan(
                "billing",
                MemberOptions.Mode.LEASED,
                List.of(topic),
                16,
                ordered ? Ordering.ALL : Ordering.NONE,
                Retry.classic(),
                INVISIBLE,
                options,
                List.of());
        HandlerInvoker handlerInvoker = new HandlerInvoker(
                "billing",
                List.of(),
                new ContextPropagation(),
                new Converters(List.of()),
                timeout.map(time -> new HandlerTimeout(engine::schedule, time)).orElse(null),
                new FailureLog((_, _) -> () -> {}),
                executor);
        TopicLeasing leasing =
                new TopicLeasing(engine, member, plan, topic, handlerInvoker, executor, new Isolation(engine));
        leasing.resume();
        return leasing;
    }

    private static void awaitInterrupt() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void runAll() {
        for (Runnable next = threads.poll(); next != null; next = threads.poll()) {
            next.run();
        }
    }

    private static LeasedMessage lease(long offset, Instant deadline) {
        return lease(offset, deadline, Optional.empty());
    }

    private static LeasedMessage lease(long offset, Instant deadline, Optional<String> key) {
        StoredMessage message = new StoredMessage(
                new Partition("orders", "a", 0),
                offset,
                "id" + offset,
                new byte[100],
                new StoredMessage.SenderHeaders(List.of(), Optional.empty(), key, Optional.empty(), 0),
                Map.of(),
                1,
                Instant.EPOCH,
                Instant.EPOCH,
                StoredFields.NONE);
        return new LeasedMessage(message, deadline, "handle");
    }

    /** Remembers what was asked of it. */
    private static final class Member extends StandInMember {

        private final Queue<LeaseRequest> asked = new ArrayDeque<>();
        private final List<Long> acked = new ArrayList<>();
        private final List<String> retried = new ArrayList<>();
        private final List<Long> putBack = new ArrayList<>();
        private final List<CompletableFuture<LeasedMessage>> extending = new ArrayList<>();

        @SuppressWarnings("UndefinedEquals") // by identity
        private final Map<CompletableFuture<List<LeasedMessage>>, LeaseRequest> open = new LinkedHashMap<>();

        private int receiveMax = RECEIVE_MAX;
        private boolean releasesFreely = true;
        private boolean ordersByKey;
        private DeliveryMode mode = DeliveryMode.PLAIN;
        private Consumer<LeasedMessage> beforeAck = lease -> {};
        private Instant deadline = Instant.EPOCH.plus(INVISIBLE);
        private Object lastHandle = "";
        private long nextOffset;

        int openCount() {
            open.keySet().removeIf(CompletableFuture::isDone);
            return open.size();
        }

        /** Answers the oldest receive in full. */
        void giveAll() {
            give(oldest().getValue().countMax());
        }

        private Map.Entry<CompletableFuture<List<LeasedMessage>>, LeaseRequest> oldest() {
            assertThat(openCount()).isPositive();
            return open.entrySet().iterator().next();
        }

        @Override
        public int receiveMax() {
            return receiveMax;
        }

        @Override
        public boolean releasesFreely() {
            return releasesFreely;
        }

        @Override
        public boolean ordersByKey() {
            return ordersByKey;
        }

        @Override
        public DeliveryMode deliveryMode(String topic) {
            return mode;
        }

        @Override
        public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax, String reason) {
            retried.add(reason);
            return CompletableFuture.allOf();
        }

        void give(int count) {
            List<LeasedMessage> leases = IntStream.range(0, count)
                    .mapToObj(i -> lease(nextOffset++, deadline))
                    .toList();
            oldest().getKey().complete(leases);
        }

        @Override
        public CompletableFuture<List<LeasedMessage>> receive(LeaseRequest request) {
            asked.add(request);
            CompletableFuture<List<LeasedMessage>> taking = new CompletableFuture<>();
            open.put(taking, request);
            return taking;
        }

        @Override
        public CompletableFuture<Void> ack(LeasedMessage lease) {
            beforeAck.accept(lease);
            acked.add(lease.message().offset());
            lastHandle = lease.handle();
            return CompletableFuture.allOf();
        }

        @Override
        public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
            CompletableFuture<LeasedMessage> answer = new CompletableFuture<>();
            extending.add(answer);
            return answer;
        }

        @Override
        public CompletableFuture<Void> release(LeasedMessage lease) {
            putBack.add(lease.message().offset());
            return CompletableFuture.allOf();
        }
    }
}
