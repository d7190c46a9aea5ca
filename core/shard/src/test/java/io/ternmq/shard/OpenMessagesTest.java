package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.lease.AcquireLeases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What messages cost that consumers have taken and not acknowledged: heap up to a limit, records, and the disk when they wait for long. */
class OpenMessagesTest {
    private static final long HOUR_MS = 3_600_000;
    /** A crash hides for so long at most what may have been handed out just before. */
    private static final long HIDDEN_MS_MAX = 60_100;

    private static final int RETRY_MAX = 2;
    private static final String RETRIES = Names.retryTopic("billing");
    private static final String DEAD_LETTERS = Names.deadLetterTopic("billing");

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard =
            new ShardFixture(disk::root, LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096));
    private final Consuming billing;

    OpenMessagesTest() {
        shard.topic("orders", 2);
        billing = group("billing");
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private Consuming group(String name) {
        return group(name, "orders");
    }

    private Consuming group(String name, String topic) {
        GroupConfig config =
                new GroupConfig(name, true, true, false, 1, RETRY_MAX, true, Map.of(), RetryPolicy.CLASSIC);
        return Consuming.of(shard, config, topic);
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            shard.send("orders", i % 2, "m" + i, Map.of());
            if (i % 100 == 0) {
                shard.work();
            }
        }
        shard.work();
    }

    private static List<Held> takeAll(Consuming group, long leaseMs) {
        List<Held> all = new ArrayList<>();
        AcquireLeases.Options options = new AcquireLeases.Options(256, 1 << 20, leaseMs);
        for (List<Held> some = group.take(options); !some.isEmpty(); some = group.take(options)) {
            all.addAll(some);
        }
        return all;
    }

    private int openCount() {
        return this.shard.<Integer>ask(outcome -> shard.shard().leases().countInFlight(outcome));
    }

    @Test
    void aGroupThatKeepsAllItIsGivenLeavesRoomForTheOthers() {
        shard.withOpenMessagesMax(1_024);
        send(2_000);
        List<Held> kept = takeAll(billing, HOUR_MS);
        assertThat(kept).hasSize(512);
        List<Held> ofOthers = takeAll(group("shipping"), HOUR_MS);
        assertThat(ofOthers).hasSize(256);

        Consuming.Take waiting = billing.ask(8, HOUR_MS, HOUR_MS);
        assertThat(waiting.answered).isFalse();
        billing.acknowledge(kept);
        assertThat(waiting.held()).hasSize(8);
        assertThat(takeAll(billing, HOUR_MS)).hasSizeGreaterThan(300);
    }

    @Test
    void theAbandonedGroupsOfOneTopicLeaveRoomForTheGroupsOfAnother() {
        shard.withOpenMessagesMax(1_024);
        send(600);
        for (int i = 0; i < 12; i++) {
            takeAll(group("abandoned" + i), HOUR_MS);
        }
        assertThat(openCount()).isEqualTo(1_024);

        shard.topic("salaries", 1);
        for (int i = 0; i < 100; i++) {
            shard.send("salaries", 0, "s" + i, Map.of());
        }
        shard.work();
        Consuming payroll = group("payroll", "salaries");
        List<Held> held = takeAll(payroll, HOUR_MS);
        assertThat(held).hasSize(32);
        assertThat(takeAll(billing, HOUR_MS)).isEmpty();
        payroll.acknowledge(held);
        assertThat(takeAll(payroll, HOUR_MS)).hasSize(32);

        shard.advance(1_000);
        shard.restart();
        assertThat(openCount()).as("none forgotten").isEqualTo(1_024 + 32);
    }

    @Test
    void anOrderedGroupStaysWithinTheInFlightLimit() {
        shard.withOpenMessagesMax(1_030);
        send(2_000);
        billing.ordered = true;

        assertThat(takeAll(billing, HOUR_MS)).isNotEmpty();

        assertThat(openCount()).isEqualTo(515);
    }

    @Test
    void onlyWhatHasChangedIsRecorded() {
        send(2_000);
        assertThat(takeAll(billing, HOUR_MS)).hasSize(2_000);
        shard.advance(1_000);
        shard.advance(1_000);
        long begin = shard.shard().stats().committedPosition();
        for (int i = 0; i < 30; i++) {
            shard.send("orders", "x");
            billing.acknowledge(billing.take(1));
            shard.advance(1_000);
        }
        long bytesEach = (shard.shard().stats().committedPosition() - begin) / 30;
        assertThat(bytesEach)
                .as("bytes for a small message and what is said about it")
                .isLessThan(2_000);
    }

    @Test
    void aMessageWhoseRetryIsFarAwayTakesNoHeapAndKeepsItsAttempts() {
        send(1);
        Held first = billing.take(1).get(0);
        billing.tryAgain(first, HOUR_MS, 0);
        shard.advance(1_000);
        assertThat(openCount()).isZero();
        assertThat(billing.committed(0)).isEqualTo(1);
        assertThat(billing.acknowledge(first)).as("the old handle").isEqualTo(LeaseStatus.DONE);

        shard.restart();
        shard.advance(HOUR_MS - 2_000);
        assertThat(billing.take(8)).isEmpty();
        shard.advance(2_000);
        List<Held> second = billing.take(8);
        assertThat(Consuming.bodies(second)).containsExactly("m0");
        assertThat(shard.read(RETRIES, 0, record -> record.reconsumeTimes())).containsExactly(1);
        assertThat(shard.read(RETRIES, 0, record -> String.valueOf(record.property(PropertyNames.RETRY_TOPIC))))
                .containsExactly("orders");

        billing.tryAgain(second.get(0), HOUR_MS, 0);
        shard.advance(HOUR_MS + 1_000);
        List<Held> third = billing.take(8);
        assertThat(Consuming.bodies(third)).containsExactly("m0");
        billing.tryAgain(third.get(0), HOUR_MS, 0);
        shard.advance(1_000);
        assertThat(shard.read(DEAD_LETTERS)).as("after three attempts").containsExactly("m0");
        assertThat(shard.read(DEAD_LETTERS, 0, record -> record.reconsumeTimes()))
                .containsExactly(RETRY_MAX);
    }

    @Test
    void aConsumerMayHaveMoreRetriesThanItsGroupThoughTheyAreFarAway() {
        send(1);
        for (int attempt = 1; attempt <= 5; attempt++) {
            List<Held> held = billing.take(8);
            assertThat(Consuming.bodies(held)).as("attempt %s", attempt).containsExactly("m0");
            billing.tryAgain(held.get(0), HOUR_MS, 4);
            shard.advance(HOUR_MS + 1_000);
        }
        assertThat(billing.take(8)).isEmpty();
        assertThat(shard.read(DEAD_LETTERS)).containsExactly("m0");
    }

    @Test
    void aMessageWithFullPropertiesIsRetriedWhereItLiesAndBecomesADeadLetter() {
        shard.send("orders", 0, "full", Map.of("p", "x".repeat(32_760)));
        shard.work();
        for (int attempt = 1; attempt <= RETRY_MAX + 1; attempt++) {
            List<Held> held = billing.take(8);
            assertThat(Consuming.bodies(held)).as("attempt %s", attempt).containsExactly("full");
            billing.tryAgain(held.get(0), HOUR_MS, 0);
            shard.advance(HOUR_MS + 1_000);
        }
        assertThat(billing.take(8)).isEmpty();
        assertThat(shard.read(DEAD_LETTERS)).containsExactly("full");
    }

    @Test
    void inOrderAMessageWaitsWhereItLiesAndHoldsUpItsKey() {
        billing.ordered = true;
        send(1);
        shard.send("orders", "behind");
        billing.tryAgain(billing.take(1).get(0), HOUR_MS, 0);
        shard.advance(HOUR_MS / 2);
        assertThat(billing.take(8)).isEmpty();
        shard.advance(HOUR_MS / 2 + 100);
        assertThat(Consuming.bodies(billing.take(8))).containsExactly("m0", "behind");
    }

    @Test
    void aLongLeaseHidesNoOtherMessageAfterACrash() {
        send(8);
        List<Held> slow = billing.take(new AcquireLeases.Options(1, 1 << 20, 12 * HOUR_MS));
        List<Held> quick = billing.take(2);
        disk.crash();
        shard.reopenAfterCrash();
        shard.advance(HIDDEN_MS_MAX);
        List<String> others = Consuming.bodies(takeAll(billing, HOUR_MS));
        assertThat(others)
                .hasSize(7)
                .containsAll(Consuming.bodies(quick))
                .doesNotContain(slow.get(0).body());
        shard.advance(12 * HOUR_MS);
        assertThat(Consuming.bodies(billing.take(8))).contains(slow.get(0).body());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_500})
    void aLowerLimitLetsNoMessagePassAnEarlierOneOfItsKey(int keyCount) {
        billing.ordered = true;
        Map<String, List<String>> sent = new HashMap<>();
        for (int i = 0; i < 4_500; i++) {
            String key = "k" + i % keyCount;
            shard.send("orders", 0, key + " " + i, keyCount == 1 ? Map.of() : Map.of(PropertyNames.SHARDING_KEY, key));
            sent.computeIfAbsent(key, _ -> new ArrayList<>()).add(key + " " + i);
            shard.work();
        }
        billing.perKeyMax = keyCount == 1 ? 2_000 : 1;
        takeAll(billing, HOUR_MS);
        billing.take(new AcquireLeases.Options(2_000, 1 << 20, HOUR_MS));
        shard.advance(1_000);
        assertThat(openCount()).isGreaterThan(1_100);

        shard.withOpenMessagesMax(1_024);

        assertThat(openCount()).isLessThanOrEqualTo(1_024);
        Map<String, List<String>> handled = new HashMap<>();
        for (int round = 0; round < 2; round++) {
            for (List<Held> some = billing.take(100); !some.isEmpty(); some = billing.take(100)) {
                billing.acknowledge(some);
                Consuming.bodies(some)
                        .forEach(body -> handled.computeIfAbsent(body.split(" ", 2)[0], _ -> new ArrayList<>())
                                .add(body));
            }
            shard.advance(HOUR_MS + 1_000);
        }
        assertThat(handled).isEqualTo(sent);
    }

    /** Only the second attempt of the last message is recorded, and the leases before it no longer fit. */
    @Test
    void aCrashWithLessRoomRestoresNoLeaseAheadOfItsTurn() {
        billing.ordered = true;
        for (int i = 0; i < 800; i++) {
            shard.send("orders", 0, "m" + i, Map.of(PropertyNames.SHARDING_KEY, i < 700 ? "k" + i : "last"));
            shard.work();
        }
        billing.perKeyMax = 1;
        for (int i = 0; i < 750; i++) {
            billing.acknowledge(billing.take(1));
        }
        billing.tryAgain(billing.take(1).get(0), 1, 0);
        shard.advance(100);
        assertThat(Consuming.bodies(billing.take(1))).containsExactly("m750");

        disk.crash();
        shard.reopenAfterCrash(1_024);
        shard.advance(HIDDEN_MS_MAX);

        List<Long> offsets = new ArrayList<>();
        for (List<Held> some = billing.take(100); !some.isEmpty(); some = billing.take(100)) {
            billing.acknowledge(some);
            some.stream().map(Held::offset).filter(offset -> offset >= 700).forEach(offsets::add);
        }
        assertThat(offsets).isSorted().doesNotHaveDuplicates().contains(750L, 799L);
    }

    @Test
    void aLogWithMoreOpenMessagesThanFitOpensAndLosesNone() {
        send(3_000);
        List<Held> held = takeAll(billing, Consuming.INVISIBLE_MS);
        held.forEach(each -> billing.change(each, HOUR_MS));
        assertThat(openCount()).isEqualTo(3_000);
        shard.advance(1_000);

        shard.withOpenMessagesMax(1_024);
        assertThat(openCount()).isLessThanOrEqualTo(512);
        shard.advance(HOUR_MS);
        List<String> again = new ArrayList<>();
        for (List<Held> some = billing.take(100); !some.isEmpty(); some = billing.take(100)) {
            billing.acknowledge(some);
            again.addAll(Consuming.bodies(some));
        }
        assertThat(again).doesNotHaveDuplicates().hasSize(3_000);
    }
}
