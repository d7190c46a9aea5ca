package io.ternmq.broker.member;

import static io.ternmq.broker.member.RecentProducers.COUNT_MAX;
import static io.ternmq.broker.member.RecentProducers.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.member.RecentProducers.Producer;
import io.ternmq.protocol.message.HostAddress;
import org.junit.jupiter.api.Test;

class RecentProducersTest {
    private final RecentProducers producers = new RecentProducers();

    private static HostAddress port(int port) {
        return HostAddress.of(new byte[] {10, 0, 0, 7}, port);
    }

    @Test
    void aProducerThatReconnectsIsListedOnceUntilItsTimeout() {
        producers.onSent("", port(1), 1_000);
        producers.onSent("", port(2), 30_000);

        assertThat(producers.all(29_999 + TIMEOUT_MS))
                .containsExactly(new Producer("10.0.0.7", port(2), 1_000, 30_000));
        assertThat(producers.all(30_000 + TIMEOUT_MS)).isEmpty();
    }

    @Test
    void aFullListTakesNewProducersOnceOthersHaveTimedOut() {
        for (int i = 0; i < 10 * COUNT_MAX; i++) {
            producers.onSent("leaked-" + i, port(1), 0);
        }
        assertThat(producers.all(0)).hasSize(COUNT_MAX);

        producers.onSent("shop", port(1), TIMEOUT_MS);
        assertThat(producers.all(TIMEOUT_MS)).extracting(Producer::clientId).containsExactly("shop");
    }
}
