package io.ternmq.broker.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.member.Pollers.Active;
import io.ternmq.broker.member.Pollers.Poller;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PollersTest {
    private static final Poller WORKER = new Poller("billing", "worker", "10.0.0.1", "http");

    private long nowMs;
    private final Pollers pollers = new Pollers(() -> TimeUnit.MILLISECONDS.toNanos(nowMs));

    @Test
    void aPollerIsAMemberWhileItWaitsAndUntilTheTimeout() {
        pollers.seen(WORKER, 20_000);
        pollers.seen(WORKER, 0);
        nowMs = 20_000 + Pollers.TIMEOUT_MS - 1;
        assertThat(pollers.of("billing")).containsExactly(new Active(WORKER, nowMs));
        assertThat(pollers.of("other")).isEmpty();
        nowMs++;
        assertThat(pollers.all()).isEmpty();
        pollers.seen(WORKER, 0);
        assertThat(pollers.all()).containsExactly(new Active(WORKER, 0));
        pollers.remove("billing", "worker");
        assertThat(pollers.of("billing")).isEmpty();
    }

    @Test
    void theLeastRecentlySeenPollerIsEvictedAtTheLimit() {
        for (int i = 0; i < 2 * Pollers.COUNT_MAX; i++) {
            pollers.seen(new Poller("group" + i, "worker", "10.0.0.2", "http"), 0);
            pollers.seen(WORKER, 0);
        }
        assertThat(pollers.all()).hasSize(Pollers.COUNT_MAX);
        assertThat(pollers.of("billing")).hasSize(1);
        assertThat(pollers.of("group0")).isEmpty();
    }
}
