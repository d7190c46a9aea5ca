package io.ternmq.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.TransactionalId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdRetentionTest {

    /** With the budget of a heap of 128 MB. */
    private final IdRetention retention = new IdRetention(Duration.ofDays(7).toMillis(), 77_000_000, () -> 200_000);

    private final Map<String, TransactionalId> ids = new HashMap<>();
    private long nowMs;

    private void commit(String id) {
        ids.put(
                id,
                new TransactionalId(
                        new ProducerEpoch(1, 0),
                        null,
                        TransactionalId.Phase.COMPLETE_COMMIT,
                        1,
                        1,
                        nowMs,
                        nowMs,
                        null));
    }

    private void sweep() {
        retention.expired(ids, timeMs -> nowMs - timeMs).forEach(each -> ids.remove(each.getKey()));
    }

    @ParameterizedTest
    @CsvSource({"10000, 6", "1000, 2"})
    void aSinkDisplacesOnlyItsOwnOldestIds(long intervalMs, int hours) {
        commit("nightly-report");
        commit("stopped-job-0-17");
        int checkpoint = 0;
        for (; nowMs < Duration.ofHours(hours).toMillis(); nowMs += intervalMs) {
            checkpoint++;
            for (int writer = 0; writer < 8; writer++) {
                commit("orders-" + writer + "-" + checkpoint);
            }
            if (checkpoint % 500 == 0) {
                assertThat(accepts("orders-0-" + checkpoint)).isTrue();
                sweep();
            }
        }
        assertThat(ids).containsKeys("nightly-report", "stopped-job-0-17", "orders-0-" + (checkpoint - 500));

        nowMs += retention.retentionMs();
        sweep();
        assertThat(ids).isEmpty();
    }

    @Test
    void aJobThatReachesTheLimitLeavesRoomForOtherApplications() {
        int count = 0;
        for (; accepts("job-" + count); count += 500) {
            for (int i = 0; i < 500; i++) {
                commit("job-" + (count + i));
            }
        }

        assertThat(count).isGreaterThan(15_000);
        assertThat(accepts("payments")).isTrue();
        assertThat(ids.size() + 1_000L).isLessThan(retention.countMax("payments", null));
    }

    @Test
    void aLargerHeapHoldsMoreIdsUnlessTheTableIsSmall() {
        assertThat(new IdRetention(1, 2_400_000_000L, () -> 4_000_000).countMax("payments", null))
                .isGreaterThan(500_000);
        assertThat(new IdRetention(1, 2_400_000_000L, () -> 200_000).countMax("payments", null))
                .isEqualTo(50_000);
    }

    private boolean accepts(String id) {
        return ids.size() < retention.countMax(id, IdRetention.largestApplication(ids.keySet()));
    }

    @Test
    @Tag("soak")
    void aSinkRunsForAWeek() {
        aSinkDisplacesOnlyItsOwnOldestIds(10_000, 7 * 24);
    }
}
