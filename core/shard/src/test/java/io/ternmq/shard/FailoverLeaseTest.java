package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a new leader makes of the leases of one that crashed. Leases last 30 s here. */
class FailoverLeaseTest {
    private static final long AFTER_GRACE_MS = 2_200;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard =
            new ShardFixture(disk::root, LogSettings.defaults().withSizes(262_144, 16_384, 4_096)).inCluster();
    private final Consuming billing;

    FailoverLeaseTest() {
        shard.topic("orders", 1);
        billing = Consuming.of(
                shard,
                new GroupConfig("billing", true, true, false, 1, 16, true, Map.of(), RetryPolicy.CLASSIC),
                "orders");
        for (int i = 0; i < 3; i++) {
            shard.send("orders", "m" + i);
        }
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private void failOver() {
        disk.crash();
        shard.reopenAfterCrash();
    }

    private void advance(long ms) {
        for (long passed = 0; passed < ms; passed += 100) {
            shard.advance(100);
        }
    }

    private List<String> taken() {
        return Consuming.bodies(billing.take(8));
    }

    /** Whenever the periodic record is written, a consumer that keeps up is never left waiting for a lease. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 400, 700, 900, 1_000, 1_100, 1_300, 1_900, 2_000})
    void aLostResponseOrAcknowledgementDelaysAnOrderedGroupOnlyBriefly(int crashAfterMs) {
        billing.ordered = true;
        Held first = billing.take(1).get(0);
        advance(crashAfterMs);
        billing.acknowledge(first);
        assertThat(billing.take(1)).hasSize(1); // this response is lost
        advance(200);
        failOver();

        advance(AFTER_GRACE_MS);
        assertThat(taken()).endsWith("m1", "m2");
    }

    @Test
    void aLivingConsumerHasTimeToAcknowledge() {
        Held held = billing.take(1).get(0);
        failOver();
        advance(1_000);
        assertThat(taken()).isEmpty();
        billing.acknowledge(held);
        advance(AFTER_GRACE_MS);
        assertThat(taken()).containsExactly("m1", "m2");
    }

    @Test
    void aMessageThatIsBeingWorkedOnStaysHiddenForItsWholeLease() {
        assertThat(billing.take(1)).hasSize(1);
        advance(2_000);
        failOver();
        advance(20_000);
        assertThat(taken()).containsExactly("m1", "m2");
        advance(10_000);
        assertThat(taken()).containsExactly("m0");
    }

    @Test
    void anEarlyRetryOfSuchAMessageSurvives() {
        Held held = billing.take(1).get(0);
        advance(3_000);
        billing.change(held, 500);
        failOver();
        advance(AFTER_GRACE_MS);
        assertThat(taken()).contains("m0");
    }

    @Test
    void acknowledgingTheLastOpenMessageKeepsTheEarlierAcknowledgements() {
        List<Held> held = billing.take(3);
        billing.acknowledge(held.subList(1, 3));
        advance(3_000);
        var audit = new GroupConfig("audit", true, true, false, 1, 16, true, Map.of(), RetryPolicy.CLASSIC);
        // Offsets are written at most once a second, and another group causes this second's write.
        assertThat(Consuming.of(shard, audit, "orders").take(1)).hasSize(1);
        billing.acknowledge(held.get(0));
        failOver();

        advance(AFTER_GRACE_MS);
        assertThat(taken()).isEmpty();
    }

    @Test
    void aLeaseOfMoreThanAMinuteAndAPlannedTransferCutNothingShort() {
        assertThat(billing.ask(1, 120_000, 0).held()).hasSize(1);
        failOver();
        advance(AFTER_GRACE_MS);
        assertThat(Consuming.bodies(billing.take(1))).containsExactly("m1");
        shard.restart();
        advance(20_000);
        assertThat(taken()).containsExactly("m2");
    }
}
