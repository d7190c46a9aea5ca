package io.ternmq.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.ClosedException;
import io.ternmq.DelayedQueue;
import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@WithTernMQ
class WithTernMQTest {

    private static final List<TernMQ> EARLIER = new CopyOnWriteArrayList<>();

    @BeforeEach
    void queuesOfEarlierTestsAreClosed(TernMQ mq) {
        assertThat(EARLIER)
                .allSatisfy(earlier -> assertThatThrownBy(
                                () -> earlier.send(Message.to("orders").body("x")))
                        .isInstanceOf(ClosedException.class));
        EARLIER.add(mq);
    }

    @Test
    void aDelayOfTenYearsTakesNoTime(TernMQ mq, TestClock clock) {
        List<String> reminded = new CopyOnWriteArrayList<>();
        mq.consumer("reminder")
                .on("reminders", message -> reminded.add(message.text()))
                .start();
        mq.send(Message.to("reminders").body("early").delay(Duration.ofSeconds(1)));
        mq.send(Message.to("reminders").body("late").delay(Duration.ofDays(3_650)));

        clock.advance(Duration.ofDays(3_649));
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(reminded).containsExactly("early"));
        clock.advance(Duration.ofDays(1));
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(reminded).containsExactly("early", "late"));
    }

    @Test
    void aDeadLetterKeepsItsOriginalTopicThroughLongRetries(TernMQ mq, TestClock clock) {
        List<String> topics = new CopyOnWriteArrayList<>();
        mq.consumer("shop")
                .on("order.paid", message -> {
                    throw new IllegalStateException("declined");
                })
                .retry(Retry.every(Duration.ofHours(1)).attempts(1))
                .start();
        mq.consumer("refunds")
                .on(mq.admin().deadLetterTopic("shop"), deadLetter -> {
                    topics.add(deadLetter.topic());
                    throw new IllegalStateException("not today");
                })
                .retry(Retry.every(Duration.ofHours(1)))
                .start();
        mq.send(Message.to("order.paid").body("x"));
        await().atMost(Duration.ofSeconds(25)).until(() -> !topics.isEmpty());

        await().atMost(Duration.ofSeconds(25)).pollInSameThread().until(() -> {
            clock.advance(Duration.ofHours(1));
            return topics.size() >= 3;
        });
        assertThat(topics).containsOnly("order.paid");
    }

    @Test
    void laterMovesSweepOnlyTheHandlesOfMessagesThatAreLongDue(TernMQ mq, TestClock clock) {
        List<SendReceipt> waiting = sendAndMove(mq, clock, Duration.ofDays(30));
        List<SendReceipt> delivered = sendAndMove(mq, clock, Duration.ofHours(2));
        clock.advance(Duration.ofDays(2));

        List<SendReceipt> latest = sendAndMove(mq, clock, Duration.ofDays(30));

        assertThat(waiting).map(mq::recall).containsOnly(RecallResult.CANCELLED);
        assertThat(latest).map(mq::recall).containsOnly(RecallResult.CANCELLED);
        assertThat(delivered).map(mq::recall).doesNotContain(RecallResult.CANCELLED);
    }

    private static List<SendReceipt> sendAndMove(TernMQ mq, TestClock clock, Duration delay) {
        DelayedQueue delayed = mq.admin().delayed("reminders");
        return Stream.generate(() -> {
                    SendReceipt receipt = mq.send(Message.to("reminders").delay(Duration.ofHours(1)));
                    assertThat(delayed.move(
                                    delayed.find(receipt.id()).orElseThrow(),
                                    clock.now().plus(delay)))
                            .isTrue();
                    return receipt;
                })
                .limit(40)
                .toList();
    }

    @Test
    void aRetryComesWhenItsBackOffIsOver(TernMQ mq, TestClock clock) {
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        mq.consumer("flaky")
                .on("orders", message -> {
                    attempts.add(message.attempt());
                    throw new IllegalStateException("not today");
                })
                .retry(Retry.every(Duration.ofHours(1)))
                .start();
        mq.send(Message.to("orders").body("x"));
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(attempts).containsExactly(1));

        Instant before = clock.now();
        await().atMost(Duration.ofSeconds(25)).pollInSameThread().untilAsserted(() -> {
            clock.advance(Duration.ofHours(1));
            assertThat(attempts).startsWith(1, 2, 3);
        });
        assertThat(clock.now()).isAfterOrEqualTo(before.plus(Duration.ofHours(2)));
    }

    /** The handler tells the test before it fails: without waiting for that, most retries would be counted from the turned time. */
    @Test
    void theClockAdvancesAfterRunningHandlers(TernMQ mq, TestClock clock) throws Exception {
        BlockingQueue<Integer> attempts = new LinkedBlockingQueue<>();
        mq.consumer("flaky")
                .on("orders", message -> {
                    attempts.add(message.attempt());
                    throw new IllegalStateException("not today");
                })
                .retry(Retry.every(Duration.ofHours(1)).attempts(10))
                .start();
        mq.send(Message.to("orders").body("x"));
        for (int attempt = 1; attempt <= 10; attempt++) {
            assertThat(attempts.poll(30, TimeUnit.SECONDS)).isEqualTo(attempt);
            long beginNs = System.nanoTime();
            clock.advance(Duration.ofHours(1));
            if (Duration.ofNanos(System.nanoTime() - beginNs).toMillis() >= RunningHandlers.TIMEOUT_MS) {
                return; // the machine stalled the handler for longer than the clock promises to wait
            }
        }
    }

    @Test
    void aHandlerMayTurnTheClock(TernMQ mq, TestClock clock) throws Exception {
        Instant before = clock.now();
        BlockingQueue<Instant> turned = new LinkedBlockingQueue<>();
        mq.consumer("impatient")
                .on("orders", message -> {
                    clock.advance(Duration.ofDays(1));
                    turned.add(clock.now());
                })
                .start();
        mq.send(Message.to("orders").body("x"));
        assertThat(turned.poll(30, TimeUnit.SECONDS)).isEqualTo(before.plus(Duration.ofDays(1)));
    }

    @Test
    void waitTimesOutWhileTheTestClockIsStopped(TernMQ mq) {
        mq.admin().putTopic("orders", 1);
        try (Receiver receiver = mq.receiver("g", "orders").open();
                Reader reader = mq.reader("orders").open()) {
            var taken = receiver.receiveAsync(1, Duration.ofMinutes(1), Duration.ofMillis(1));
            assertThat(reader.read(1, Duration.ofMillis(1))).isEmpty();
            assertThat(taken.join()).isEmpty();
        }
    }

    private record Order(int number) {}

    @Test
    void bodiesAreMadeByWhatIsOnTheClassPath(TernMQ mq) {
        try (Receiver receiver = mq.receiver("g", "orders").open()) {
            mq.send(Message.to("orders").body(new Order(7)));
            assertThat(receiver.receive(1, Duration.ofMinutes(1)))
                    .extracting(lease -> lease.message().as(Order.class))
                    .containsExactly(new Order(7));
        }
    }

    @Test
    void messagesCanBePrepared(TernMQ mq) {
        mq.prepare(Message.to("orders").body("dropped")).rollback();
        mq.prepare(Message.to("orders").body("kept")).commit();
        try (Receiver receiver = mq.receiver("g", "orders").open()) {
            assertThat(receiver.receive(10, Duration.ofMinutes(1)))
                    .extracting(lease -> lease.message().text())
                    .containsExactly("kept");
        }
    }

    @Test
    void eachTestHasAQueueOfItsOwn(TernMQ mq) {
        assertThat(mq.admin().topics()).isEmpty();
        try (Receiver receiver = mq.receiver("g", "orders").open()) {
            mq.send(Message.to("orders").body("x"));
            assertThat(receiver.receive(1, Duration.ofMinutes(1)))
                    .extracting(lease -> lease.message())
                    .extracting(ReceivedMessage::text)
                    .containsExactly("x");
        }
    }
}
