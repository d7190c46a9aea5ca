package io.ternmq.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.TransactionalId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdRetentionTest {

    /** With the budget of a heap of 128 MB. */
    private final IdRetention retention = new IdRetention(Duration.ofDays(7).toMillis(), 77_000_000, () -> 200_000);

    private final Map<String, TransactionalId> ids = new HashMap<>();
    private final Owners owners = new Owners();
    private long nowMs;

    private void commit(String user, String id, long number) {
        ids.put(
                id,
                new TransactionalId(
                        new ProducerEpoch(1, 0),
                        null,
                        TransactionalId.Phase.COMPLETE_COMMIT,
                        1,
                        number,
                        nowMs,
                        nowMs,
                        null,
                        user));
    }

    /** Kafka's producers derive their client id from the transactional id. */
    private boolean create(String user, String id) {
        var owner = new Owner(user, Owner.SERVER.address(), "producer-" + id);
        boolean isAdmitted = retention.admits(owners, owner, id, ids.size());
        if (isAdmitted) {
            commit(user, id, 1);
        }
        return isAdmitted;
    }

    private void sweep() {
        retention.expired(ids, timeMs -> nowMs - timeMs).forEach(each -> ids.remove(each.getKey()));
    }

    @ParameterizedTest
    @CsvSource({"10000, 6", "1000, 2"})
    void aSinkDisplacesOnlyItsOwnOldestIds(long intervalMs, int hours) {
        commit("sink", "nightly-report", 30);
        commit("stopped", "orders-8-17", 1);
        int checkpoint = 0;
        for (; nowMs < Duration.ofHours(hours).toMillis(); nowMs += intervalMs) {
            checkpoint++;
            for (int writer = 0; writer < 8; writer++) {
                assertThat(create("sink", "orders-" + writer + "-" + checkpoint))
                        .isTrue();
            }
            if (checkpoint % 500 == 0) {
                sweep();
            }
        }
        assertThat(ids).containsKeys("nightly-report", "orders-8-17", "orders-0-" + (checkpoint - 500));

        nowMs += retention.retentionMs();
        sweep();
        assertThat(ids).isEmpty();
    }

    @Test
    void aJobThatReachesTheLimitLeavesRoomForOtherUsersWhateverItsIdsAreCalled() {
        var random = new Random(1);
        int count = 0;
        while (create("job", Long.toString(random.nextLong(1L << 47, 1L << 51), Character.MAX_RADIX))) {
            count++;
        }

        assertThat(count).isBetween(15_000, 17_000);
        assertThat(owners.largest()).containsExactly("job");
        for (int i = 0; i < 300; i++) {
            assertThat(create("shop", "payments-" + i)).isTrue();
        }
    }

    @Test
    void theReserveIsLimitedToo() {
        int count = 0;
        while (create("user-" + count, "payments-" + (100_000 + count))) {
            count++;
        }

        assertThat(count).isBetween(16_000, 16_600);
    }

    @Test
    void aLargerHeapHoldsMoreIdsUnlessTheTableIsSmall() {
        assertThat(new IdRetention(1, 2_400_000_000L, () -> 4_000_000).countMax("payments"))
                .isGreaterThan(450_000);
        assertThat(new IdRetention(1, 2_400_000_000L, () -> 200_000).countMax("payments"))
                .isEqualTo(45_000);
    }

    @Test
    @Tag("soak")
    void aSinkRunsForAWeek() {
        aSinkDisplacesOnlyItsOwnOldestIds(10_000, 7 * 24);
    }
}
