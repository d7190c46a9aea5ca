package io.ternmq.runtime.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.SendReceipt;
import io.ternmq.UnavailableException;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.runtime.StandInEngine;
import io.ternmq.runtime.message.Awaiting;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class SendAttemptsTest {

    private static final Partition FIRST = new Partition("orders", "a", 0);
    private static final Partition SECOND = new Partition("orders", "b", 0);

    private long nowNs;
    private final StandInEngine engine = new StandInEngine() {
        @Override
        public long nanoTime() {
            return nowNs;
        }
    };
    private final SendGate sendGate = new SendGate(engine);
    private SendPlan plan = SendPlan.of(List.of()).withSelector((message, partitions) -> partitions.get(0));

    @BeforeEach
    void twoPartitions() {
        engine.partitions(CompletableFuture.completedFuture(List.of(FIRST, SECOND)));
    }

    @Test
    void successfulSendIsNotRepeated() {
        CompletableFuture<SendReceipt> send = send("m");
        SendReceipt receipt = answer(0);
        assertThat(send).isCompletedWithValue(receipt);
        assertThat(engine.sent).hasSize(1);
        assertThat(engine.scheduled).isEmpty();
    }

    @Test
    void anUnavailablePartitionIsNotTriedAgainWhileThereIsAnother() {
        CompletableFuture<SendReceipt> send = send("m");
        engine.sent.get(0).answer().completeExceptionally(new UnavailableException("gone"));
        engine.scheduled.remove().run();
        assertThat(engine.sent.get(1).partition()).isEqualTo(SECOND);
        assertThat(engine.sent.get(1).message().id())
                .isEqualTo(engine.sent.get(0).message().id());
        assertThat(send).isCompletedWithValue(answer(1));
    }

    /** The other nodes name a stopped leader until they have elected the next one. */
    @Test
    void refusedConnectionsAreRetriedUntilTheTimeout() {
        var refused = new UnavailableException("cannot connect", new ConnectException("Connection refused"));
        CompletableFuture<SendReceipt> send = send("m");
        for (int i = 0; i < 10; i++) {
            engine.sent.get(i).answer().completeExceptionally(refused);
            assertThat(send).isNotDone();
            engine.scheduled.remove().run();
        }
        nowNs += plan.timeout().toNanos();
        engine.sent.get(10).answer().completeExceptionally(refused);
        assertThat(failure(send)).isSameAs(refused);
    }

    @ParameterizedTest
    @MethodSource("rejections")
    void anUnknownOutcomeSurvivesTheRejectionOfEveryRetry(RuntimeException rejection) {
        CompletableFuture<SendReceipt> send = send("m");
        engine.sent.get(0).answer().completeExceptionally(new OutcomeUnknownException("no response"));
        for (int attempt = 1; !send.isDone(); attempt++) {
            engine.scheduled.remove().run();
            engine.sent.get(attempt).answer().completeExceptionally(rejection);
        }
        assertThat(failure(send)).isInstanceOf(OutcomeUnknownException.class).hasCause(rejection);
    }

    static List<RuntimeException> rejections() {
        return List.of(
                new UnavailableException("gone"),
                new BusyException("full"),
                new InvalidRequestException("no such topic"));
    }

    @Test
    void anUnknownOutcomeSurvivesClosing() {
        CompletableFuture<SendReceipt> send = send("m");
        engine.sent.get(0).answer().completeExceptionally(new OutcomeUnknownException("no response"));
        sendGate.close();
        assertThat(failure(send)).isInstanceOf(OutcomeUnknownException.class);
    }

    /** As under a clock that stands: the next attempt never comes. */
    @Test
    void timeoutBetweenAttemptsReportsTheLastFailure() {
        UnavailableException full = new UnavailableException("memory: full");
        SendAttempts<SendReceipt> attempts = new SendAttempts<>(
                sendGate,
                plan,
                Message.to("orders"),
                Dispatch.of((partition, routeSize) -> CompletableFuture.failedFuture(full)));
        assertThatThrownBy(() -> attempts.startAndWait(Duration.ofMillis(1)))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("memory: full")
                .hasCause(full);
    }

    @ParameterizedTest
    @MethodSource("bound")
    void aMessageThatIsBoundToItsPartitionIsTriedAgainThereWhileItsCallerWaits(
            QueueSelector selector, Message message) {
        Queue<CompletableFuture<SendReceipt>> answers = new ArrayDeque<>(List.of(
                CompletableFuture.failedFuture(new UnavailableException("gone")),
                CompletableFuture.failedFuture(new BusyException("full")),
                CompletableFuture.completedFuture(new SendReceipt("m", FIRST, 0, Optional.empty()))));
        List<Partition> tried = new ArrayList<>();
        StandInEngine impatient = new StandInEngine() {
            @Override
            public Scheduled schedule(Duration delay, Runnable task) {
                task.run();
                return () -> {};
            }
        };
        impatient.partitions(CompletableFuture.completedFuture(List.of(FIRST, SECOND)));
        SendReceipt receipt = new SendAttempts<>(
                        new SendGate(impatient),
                        plan.withSelector(selector),
                        message,
                        Dispatch.of((partition, routeSize) -> {
                            tried.add(partition);
                            return answers.remove();
                        }))
                .startAndWait(Duration.ofSeconds(10));
        assertThat(receipt.id()).isEqualTo("m");
        assertThat(tried).hasSize(3).containsOnly(tried.get(0));
    }

    @ParameterizedTest
    @MethodSource("bound")
    void aBoundMessageIsNotRetriedBehindALaterOneThatIsStored(QueueSelector selector, Message message) {
        plan = plan.withSelector(selector);
        CompletableFuture<SendReceipt> first = send(new OutgoingMessage("first", message, new byte[0]));
        CompletableFuture<SendReceipt> second = send(new OutgoingMessage("second", message, new byte[0]));
        engine.sent.get(0).answer().completeExceptionally(new BusyException("full"));
        assertThat(second).isCompletedWithValue(answer(1));
        engine.scheduled.remove().run();
        assertThat(failure(first)).isInstanceOf(BusyException.class);
        assertThat(engine.sent).hasSize(2);
    }

    @Test
    void sendsWithOneKeyAreRetriedInOrderAndHoldBackNoOtherKey() {
        plan = plan.withSelector(QueueSelectors.byKey());
        List<CompletableFuture<SendReceipt>> sends = new ArrayList<>(List.of(keyed("a1"), keyed("a2")));
        engine.sent.get(1).answer().completeExceptionally(new OutcomeUnknownException("connection lost"));
        sends.add(keyed("a3"));
        sends.add(keyed("b1"));
        assertThat(engine.scheduled).as("while a1 is in flight").isEmpty();
        engine.sent.get(0).answer().completeExceptionally(new OutcomeUnknownException("connection lost"));
        engine.scheduled.remove().run();
        sends.add(keyed("a4"));

        assertThat(engine.sent)
                .extracting(sent -> sent.message().id())
                .containsExactly("a1", "a2", "b1", "a1", "a2", "a3", "a4");
        for (int i = 2; i < engine.sent.size(); i++) {
            answer(i);
        }
        assertThat(sends).allSatisfy(send -> assertThat(send).isCompleted());
    }

    @Test
    void closingFailsTheSendsThatWaitBehindAFailedOne() {
        plan = plan.withSelector(QueueSelectors.byKey());
        CompletableFuture<SendReceipt> failed = keyed("a1");
        engine.sent.get(0).answer().completeExceptionally(new OutcomeUnknownException("connection lost"));
        CompletableFuture<SendReceipt> held = keyed("a2");
        sendGate.close();
        assertThat(failure(failed)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failure(held)).isInstanceOf(ClosedException.class);
    }

    /** The broker answers in order, and rejects a message or stores it. */
    @Test
    void underRandomRejectionsEverySendEndsAndNoKeyIsReordered() {
        plan = plan.withSelector(QueueSelectors.byKey());
        Random random = new Random(1);
        Map<String, CompletableFuture<SendReceipt>> sends = new HashMap<>();
        List<String> stored = new ArrayList<>();
        int answered = 0;
        while (sends.size() < 2_000 || answered < engine.sent.size() || !engine.scheduled.isEmpty()) {
            int step = random.nextInt(4);
            if (step == 0 && sends.size() < 2_000) {
                String id = (random.nextBoolean() ? "a" : "b") + (10_000 + sends.size());
                sends.put(id, keyed(id));
            } else if (step == 1 && !engine.scheduled.isEmpty()) {
                engine.scheduled.remove().run();
            } else if (answered < engine.sent.size() && random.nextInt(3) == 0) {
                engine.sent.get(answered++).answer().completeExceptionally(new UnavailableException("no leader"));
            } else if (answered < engine.sent.size()) {
                stored.add(answer(answered++).id());
            }
        }
        assertThat(stored.stream().filter(id -> id.startsWith("a"))).isSorted();
        assertThat(stored.stream().filter(id -> id.startsWith("b"))).isSorted();
        sends.forEach((id, send) -> {
            assertThat(send).isDone();
            assertThat(send.isCompletedExceptionally()).as(id).isNotEqualTo(stored.contains(id));
        });
    }

    /** @param id starts with the key */
    private CompletableFuture<SendReceipt> keyed(String id) {
        return send(new OutgoingMessage(id, Message.to("orders").key(id.substring(0, 1)), new byte[0]));
    }

    static List<Arguments> bound() {
        Message plain = Message.to("orders");
        QueueSelector first = (message, partitions) -> partitions.get(0);
        return List.of(
                Arguments.of(QueueSelectors.byKeyOrInTurn(), plain.key("42")),
                Arguments.of(QueueSelectors.byKeyOrInTurn(), plain.key("43")),
                Arguments.of(QueueSelectors.byKey(), plain.orderingGroup("a")),
                Arguments.of(QueueSelectors.inTurn(), plain.orderingGroup("a")),
                Arguments.of(first, plain.orderingGroup("a")));
    }

    @Test
    void aSendBoundToARemovedPartitionMovesToAnother() {
        List<Partition> tried = new ArrayList<>();
        StandInEngine impatient = new StandInEngine() {
            @Override
            public Scheduled schedule(Duration delay, Runnable task) {
                partitions(
                        CompletableFuture.completedFuture(List.of(tried.get(0).equals(FIRST) ? SECOND : FIRST)));
                task.run();
                return () -> {};
            }
        };
        impatient.partitions(CompletableFuture.completedFuture(List.of(FIRST, SECOND)));
        Message bound = Message.to("orders").key("42");
        Partition last = new SendAttempts<>(
                        new SendGate(impatient),
                        plan.withSelector(QueueSelectors.byKey()),
                        bound,
                        Dispatch.of((partition, routeSize) -> {
                            tried.add(partition);
                            return tried.size() == 1
                                    ? CompletableFuture.failedFuture(new UnavailableException("gone"))
                                    : CompletableFuture.completedFuture(partition);
                        }))
                .startAndWait(Duration.ofSeconds(10));
        assertThat(tried).hasSize(2).doesNotHaveDuplicates().endsWith(last);
    }

    /** Whatever is thrown: others wait for their turn behind it. */
    @Test
    void aSelectorThatThrowsFailsItsOwnSendOnly() {
        CompletableFuture<List<Partition>> lookup = new CompletableFuture<>();
        engine.partitions(lookup);
        SendPlan usual = plan;
        plan = plan.withSelector((message, partitions) -> {
            throw new NoClassDefFoundError("com/acme/Hash");
        });
        CompletableFuture<SendReceipt> first = send("first");
        plan = usual;
        CompletableFuture<SendReceipt> second = send("second");
        lookup.complete(List.of(FIRST));
        assertThat(failure(first)).isInstanceOf(NoClassDefFoundError.class);
        assertThat(second).isCompletedWithValue(answer(0));
    }

    @Test
    void closingWaitsForInFlightSends() throws InterruptedException {
        CompletableFuture<SendReceipt> send = send("m");
        Thread closing = new Thread(sendGate::close);
        closing.start();
        await().atMost(Duration.ofSeconds(25)).until(() -> closing.getState() == Thread.State.TIMED_WAITING);
        assertThat(send).isNotDone();
        SendReceipt receipt = answer(0);
        closing.join();
        assertThat(send).isCompletedWithValue(receipt);
        assertThat(failure(send("late"))).isInstanceOf(ClosedException.class);
    }

    @Test
    void theLastFailureIsTheAnswer() {
        CompletableFuture<SendReceipt> send = send("m");
        for (int attempt = 0; attempt < 3; attempt++) {
            engine.sent.get(attempt).answer().completeExceptionally(new OutcomeUnknownException("attempt " + attempt));
            if (attempt < 2) {
                engine.scheduled.remove().run();
            }
        }
        assertThat(failure(send)).isInstanceOf(OutcomeUnknownException.class).hasMessage("attempt 2");
        assertThat(engine.scheduled).isEmpty();
    }

    @Test
    void aSendTakesNoLongerThanItsTimeout() {
        plan = plan.withAttempts(100).withTimeout(Duration.ofSeconds(1));
        CompletableFuture<SendReceipt> send = send("m");
        nowNs = Duration.ofMillis(900).toNanos();
        engine.sent.get(0).answer().completeExceptionally(new UnavailableException("gone"));
        engine.scheduled.remove().run();
        nowNs = Duration.ofMillis(990).toNanos();
        engine.sent.get(1).answer().completeExceptionally(new UnavailableException("still gone"));
        assertThat(failure(send)).hasMessage("still gone");
        assertThat(engine.scheduled).isEmpty();
    }

    /** As while a server is started again. */
    @Test
    void aServerIsLookedForAsLongAsTheTimeoutLasts() {
        engine.partitions(CompletableFuture.failedFuture(new UnavailableException("nobody is there")));
        CompletableFuture<SendReceipt> send = send("m");
        for (int looked = 0; looked < 10; looked++) {
            engine.scheduled.remove().run();
        }
        engine.partitions(CompletableFuture.completedFuture(List.of(FIRST)));
        engine.scheduled.remove().run();
        assertThat(send).isCompletedWithValue(answer(0));
    }

    @Test
    void aServerThatIsNotThereInTimeIsTheAnswer() {
        engine.partitions(CompletableFuture.failedFuture(new UnavailableException("nobody is there")));
        CompletableFuture<SendReceipt> send = send("m");
        nowNs = plan.timeout().toNanos();
        engine.scheduled.remove().run();
        assertThat(failure(send)).hasMessage("nobody is there");
    }

    @Test
    void singleAttemptLooksUpTheServerOnce() {
        engine.partitions(CompletableFuture.failedFuture(new UnavailableException("nobody is there")));
        plan = plan.withAttempts(1);
        assertThat(failure(send("m"))).hasMessage("nobody is there");
    }

    @Test
    void anInterruptedSendReportsItsKnownOutcomeAtOnce() {
        sendGate.close();
        SendAttempts<SendReceipt> late = new SendAttempts<>(
                sendGate, plan, Message.to("orders"), Dispatch.of((partition, routeSize) -> new CompletableFuture<>()));
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> late.startAndWait(Duration.ofSeconds(10))).isInstanceOf(ClosedException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void permanentFailureIsNotRetried() {
        CompletableFuture<SendReceipt> send = send("m");
        engine.sent.get(0).answer().completeExceptionally(new InvalidRequestException("too large"));
        assertThat(failure(send)).isInstanceOf(InvalidRequestException.class);
        assertThat(engine.scheduled).isEmpty();
    }

    @Test
    void aSelectorThatFailsAfterwardsDoesNotLoseTheReceipt() {
        plan = plan.withSelector(new QueueSelector() {
            @Override
            public Partition select(Message message, List<Partition> partitions) {
                return partitions.get(0);
            }

            @Override
            public void sent(Partition partition, long nanos, boolean failed) {
                throw new IllegalStateException("the application's mistake");
            }
        });
        CompletableFuture<SendReceipt> send = send("m");
        assertThat(send).isCompletedWithValue(answer(0));
    }

    @Test
    void closingFailsSendsThatWaitForARetry() {
        CompletableFuture<SendReceipt> send = send("m");
        engine.sent.get(0).answer().completeExceptionally(new BusyException("full"));
        sendGate.close();
        assertThat(failure(send)).isInstanceOf(ClosedException.class);
    }

    @Test
    void failureAfterTheEngineHasClosedIsReported() {
        StandInEngine closed = new StandInEngine() {
            @Override
            public Scheduled schedule(Duration delay, Runnable task) {
                throw new ClosedException("closed");
            }
        };
        closed.partitions(CompletableFuture.completedFuture(List.of(FIRST)));
        CompletableFuture<SendReceipt> send = new SendAttempts<SendReceipt>(
                        new SendGate(closed),
                        plan,
                        Message.to("orders"),
                        Dispatch.of((partition, routeSize) ->
                                CompletableFuture.failedFuture(new UnavailableException("gone"))))
                .start();
        assertThat(failure(send)).hasMessage("gone");
    }

    @Test
    void sendsKeepTheirOrderWhileTheirTopicIsLookedUp() {
        CompletableFuture<List<Partition>> lookup = new CompletableFuture<>();
        engine.partitions(lookup);
        List<CompletableFuture<SendReceipt>> early = List.of(send("first"), send("second"), send("third"));
        assertThat(engine.sent).isEmpty();
        lookup.complete(List.of(FIRST));
        CompletableFuture<SendReceipt> late = send("fourth");
        assertThat(early).doesNotContain(late);
        assertThat(engine.sent)
                .extracting(sent -> sent.message().id())
                .containsExactly("first", "second", "third", "fourth");
    }

    private CompletableFuture<SendReceipt> send(String id) {
        return send(new OutgoingMessage(id, Message.to("orders"), new byte[0]));
    }

    private CompletableFuture<SendReceipt> send(OutgoingMessage out) {
        return new SendAttempts<>(
                        sendGate,
                        plan,
                        out.message(),
                        Dispatch.of((partition, routeSize) -> engine.send(partition, out)))
                .start();
    }

    private static Throwable failure(CompletableFuture<?> send) {
        assertThat(send).isCompletedExceptionally();
        return send.handle((result, failure) -> Awaiting.cause(failure)).join();
    }

    private SendReceipt answer(int attempt) {
        StandInEngine.Sent sent = engine.sent.get(attempt);
        SendReceipt receipt = new SendReceipt(sent.message().id(), sent.partition(), attempt, Optional.empty());
        sent.answer().complete(receipt);
        return receipt;
    }
}
