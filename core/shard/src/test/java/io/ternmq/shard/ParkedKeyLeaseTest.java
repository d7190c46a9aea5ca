package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.lease.Leases;
import io.ternmq.shard.record.InFlightMessage;
import io.ternmq.shard.record.QueueLeaseState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ParkedKeyLeaseTest {
    private static final int WINDOW = 512;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(
                    disk::root, LogSettings.defaults().withSizes(1 << 20, 262_144, 4_096))
            .withOpenMessagesMax(2 * WINDOW);
    private final Consuming billing;
    private final Map<String, TreeSet<Long>> unhandled = new HashMap<>();
    private long sentCount;
    private long handledCount;

    ParkedKeyLeaseTest() {
        shard.topic("orders", 1);
        var group = new GroupConfig("billing", true, true, false, 1, 10_000, true, Map.of(), RetryPolicy.CLASSIC);
        billing = Consuming.of(shard, group, "orders");
        billing.ordered = true;
        billing.perKeyMax = 16;
    }

    @AfterEach
    void close() {
        shard.close();
    }

    /** {@code -Dternmq.backlog=1000000} runs the long form. */
    @Test
    void aWaitingRequestGetsAnotherKeyFromBehindAnyBacklog() {
        int backlog = Integer.getInteger("ternmq.backlog", 5_000);
        send("hot", backlog);
        send("other", 1);
        List<Held> stuck = billing.take(1);

        Consuming.Take waiting = billing.ask(1, Consuming.INVISIBLE_MS, 20_000);
        for (int i = 0; i < 1_000 && !waiting.answered; i++) {
            shard.advance(10);
        }

        assertThat(Consuming.bodies(waiting.held())).containsExactly("other");
        assertThat(inFlightCount()).isLessThan(20);
        waiting.held().forEach(this::handle);
        stuck.forEach(this::handle);
        shard.restart();
        drain(key -> true);
        assertThat(handledCount).as("nothing is repeated").isEqualTo(sentCount);
        assertThat(billing.committed(0)).isEqualTo(sentCount);
        assertThat(stored()).isEmpty();
    }

    @Test
    void aKeyThatWaitsForAnUnrecordedLeaseAfterACrashIsListed() {
        send("first", 1);
        billing.take(1).forEach(this::handle);
        send("hot", 3);
        disk.kill();
        shard.reopenAfterCrash();
        shard.work();
        var _ = billing.ask(64, 2_000, 0);

        List<Leases.BlockingLease> blocking =
                shard.ask(outcome -> shard.shard().leases().listBlocking("billing", topic -> true, 10, outcome));

        assertThat(blocking).singleElement().satisfies(key -> {
            assertThat(key.lease().offset()).isOne();
            assertThat(key.lease().attempts()).isZero();
            assertThat(key.waitingCount()).isEqualTo(2);
        });
    }

    @Test
    void aPurgeEndsTheParkedMessages() {
        send("hot", 1_000);
        send("other", 1);
        drain("other"::equals);

        var _ = shard.purge("orders");
        shard.advance(2_000);
        unhandled.clear();
        send("hot", 1);

        drain(key -> true);
        assertThat(billing.committed(0)).isEqualTo(sentCount);
    }

    static LongStream seeds() {
        return Seeds.range(2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void crashesNeitherLoseNorReorderParkedMessages(long seed) {
        Random random = new Random(seed);
        if (seed % 2 == 0) {
            shard.inCluster();
        }
        for (int step = 0; step < 400; step++) {
            String slow = "hot" + step / 50 % 3;
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> send("hot" + random.nextInt(3), random.nextInt(250));
                case 3, 4 -> send("key" + random.nextInt(20), 1 + random.nextInt(3));
                case 5 -> shard.restartRandomly(random, disk);
                case 6, 7, 8 -> shard.advance(random.nextInt(2_500));
                default -> receive(key -> !key.equals(slow));
            }
            assertThat(inFlightCount()).isLessThan(2 * WINDOW);
            assertSafeForAVersionWithoutParking();
        }
        drain(key -> !key.equals("hot1"));
        drain(key -> true);
        assertThat(billing.committed(0)).isEqualTo(sentCount);
        assertThat(stored()).isEmpty();
    }

    private void assertSafeForAVersionWithoutParking() {
        long committed = billing.committed(0);
        unhandled
                .values()
                .forEach(offsets -> assertThat(offsets.headSet(committed)).isEmpty());
        for (QueueLeaseState state : stored()) {
            List<Long> open = state.open().stream().map(InFlightMessage::offset).toList();
            unhandled
                    .values()
                    .forEach(offsets -> assertThat(open.containsAll(offsets.headSet(state.nextOffset())))
                            .isTrue());
        }
    }

    private void send(String key, int count) {
        for (int i = 0; i < count; i++) {
            shard.send("orders", 0, key, Map.of(PropertyNames.SHARDING_KEY, key));
            unhandled.computeIfAbsent(key, any -> new TreeSet<>()).add(sentCount++);
            if (i % 100 == 99) {
                shard.work();
            }
        }
        shard.work();
    }

    private void receive(Predicate<String> succeeds) {
        billing.ask(64, 2_000, 0).held().stream()
                .filter(held -> succeeds.test(held.body()))
                .forEach(this::handle);
    }

    private void handle(Held held) {
        TreeSet<Long> offsets = unhandled.get(held.body());
        assertThat(offsets.lower(held.offset())).as("unhandled before %s", held).isNull();
        offsets.remove(held.offset());
        handledCount++;
        billing.acknowledge(held);
    }

    private void drain(Predicate<String> keys) {
        for (int idle = 0; idle < 40; idle++) {
            long before = handledCount;
            receive(keys);
            if (handledCount > before) {
                idle = 0;
            } else {
                shard.advance(500);
            }
        }
        assertThat(unhandled.keySet())
                .filteredOn(keys)
                .allMatch(key -> unhandled.get(key).isEmpty());
    }

    private int inFlightCount() {
        return shard.<Integer>ask(outcome -> shard.shard().leases().countInFlight(outcome));
    }

    private List<QueueLeaseState> stored() {
        return shard.ask(outcome -> StateCommand.read(outcome, decision -> {
            List<QueueLeaseState> states = new ArrayList<>();
            decision.state().leases().forEach(states::add);
            return states;
        }));
    }
}
