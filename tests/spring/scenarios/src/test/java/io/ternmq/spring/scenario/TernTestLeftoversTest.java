package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.Schedule;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.junit.TestClock;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernRetry;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.test.HandledMessages;
import io.ternmq.spring.test.TernTest;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;

/** The first test leaves something of every kind, and the second finds none of it. */
@SpringBootTest(classes = TernTestLeftoversTest.Application.class, properties = "spring.main.web-application-type=none")
@TernTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TernTestLeftoversTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Queue<String> CALLS = new ConcurrentLinkedQueue<>();

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class Application {

        @Bean
        TransactionChecker checker() {
            return _ -> Decision.COMMIT;
        }

        @Bean
        ApplicationRunner atStart(TernMQ mq) {
            return _ -> mq.send(Message.to("work").delay(HOUR.multipliedBy(2)).body("from the start"));
        }

        @TernListener(topics = "work", group = "working")
        void work(String text) {
            CALLS.add(text);
        }

        @TernListener(topics = "soon", group = "soon", retry = @TernRetry(delay = "5s"))
        void retriedInPlace(String text) {
            fail(text);
        }

        @TernListener(topics = "late", group = "late", retry = @TernRetry(delay = "30m"))
        void retriedFromItsRetryTopic(String text) {
            fail(text);
        }

        @TernListener(topics = "dead", group = "dead", retry = @TernRetry(attempts = "1"))
        void deadLettered(String text) {
            fail(text);
        }

        @TernListener(topics = "batched", group = "batched", batch = "2", batchWait = "30m")
        void batched(List<String> texts) {
            CALLS.addAll(texts);
        }

        private static void fail(String text) {
            CALLS.add(text);
            throw new IllegalStateException(text);
        }
    }

    @Autowired
    private TernMQ mq;

    @Autowired
    private TestClock clock;

    @Autowired
    private HandledMessages handled;

    @Test
    @Order(1)
    void leavesSomethingOfEveryKind() {
        mq.send(Message.to("work").delay(HOUR).body("delayed"));
        mq.send(Message.to("work").delay(HOUR).replacing("key").body("job"));
        mq.prepare(Message.to("work").body("prepared")).leaveToChecker();
        mq.admin()
                .schedules()
                .put(Schedule.every("ticks", HOUR, Message.to("work").body("tick")));
        mq.send(Message.to("unread").body("unread"));
        for (String topic : List.of("soon", "late", "dead")) {
            mq.send(Message.to(topic).body(topic));
            assertThat(handled.awaitFailure(topic)).hasMessage(topic);
        }
        mq.send(List.of("a", "b", "c").stream()
                .map(text -> Message.to("batched").body(text))
                .toList());
        handled.await("batched");
    }

    @Test
    @Order(2)
    void findsOnlyWhatTheApplicationHasSentAtItsStart() {
        CALLS.clear();

        clock.advance(HOUR);
        clock.advance(HOUR);

        assertThat(handled.await("working").text()).isEqualTo("from the start");
        assertThat(CALLS).containsExactly("from the start");
        assertThat(mq.admin().schedules().list()).isEmpty();
        mq.send(Message.to("late").body("retried as before"));
        handled.awaitFailure("late");
        clock.advance(HOUR);
        assertThat(handled.awaitFailure("late")).hasMessage("retried as before");
        assertThat(mq.admin().deadLetters("dead").unresolved()).isZero();
        assertThat(mq.admin().topic("unread").orElseThrow().messages()).isZero();
    }
}
