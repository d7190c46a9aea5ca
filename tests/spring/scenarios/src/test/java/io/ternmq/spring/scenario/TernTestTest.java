package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.junit.TestClock;
import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernRetry;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.test.HandledMessages;
import io.ternmq.spring.test.TernTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

/** An application's own tests, with a queue in memory instead of a server that is not there. */
@SpringBootTest(
        classes = TernTestTest.Reminders.class,
        properties = {"ternmq.address=tern://127.0.0.1:1", "spring.main.web-application-type=none"})
@TernTest
class TernTestTest {

    @SpringBootConfiguration
    @ImportAutoConfiguration(io.ternmq.spring.boot.TernMQAutoConfiguration.class)
    static class Reminders {

        @TernListener(topics = "reminders", group = "reminding", retry = @TernRetry(attempts = "2"))
        void remind(String text) {
            if (text.isEmpty()) {
                throw new IllegalArgumentException("of what?");
            }
        }

        @TernDeadLetterHandler
        void giveUp(String text) {}
    }

    @Autowired
    private TernTemplate messages;

    @Autowired
    private TestClock clock;

    @Autowired
    private HandledMessages handled;

    @Test
    void aDelayedMessageIsHandledWhenTheClockIsTurned() {
        messages.sendDelayed("reminders", "pay", Duration.ofDays(1));
        clock.advance(Duration.ofDays(1));
        assertThat(handled.await("reminding").text()).isEqualTo("pay");
    }

    @Test
    void aFailureCanBeWaitedFor() {
        messages.send("reminders", "");
        assertThat(handled.awaitFailure("reminding")).hasMessage("of what?");
    }

    @Test
    void aFailedMessageIsTriedAgainWhenTheClockIsTurned() {
        messages.send("reminders", "");
        assertThat(handled.awaitFailure("reminding")).hasMessage("of what?");
        assertThatThrownBy(() -> handled.await("reminding-dead-letters", Duration.ofMillis(1)))
                .hasMessageContaining("The test clock is manual");
        clock.advance(Duration.ofHours(1));
        assertThat(handled.await("reminding-dead-letters").text()).isEmpty();
    }
}
