package io.ternmq.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.agrona.concurrent.CachedEpochClock;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class RateLimitedLogTest {
    private final CachedEpochClock clock = new CachedEpochClock();
    private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    private final RateLimitedLog log = new RateLimitedLog(new SubstituteLogger("log", logged, false), clock);

    @Test
    void logsOneLinePerTopicAndPeriodAndCountsTheRest() {
        log.warn("garbage", "first");
        log.warn("garbage", "second");
        log.warn("busy", "other");
        clock.advance(10_000);
        log.warn("garbage", "third");

        assertThat(lines()).containsExactly("first", "other", "third (1 similar messages suppressed)");
    }

    @Test
    void topicsBeyondTheLimitAreNotLogged() {
        for (int i = 0; i < 2_000; i++) {
            log.warn("topic " + i, "line");
        }

        assertThat(lines()).hasSize(1_000);
    }

    private List<String> lines() {
        return logged.stream()
                .map(event -> MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
                .toList();
    }
}
