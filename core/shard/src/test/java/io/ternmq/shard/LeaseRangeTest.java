package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.lease.AcquireLeases;
import io.ternmq.shard.lease.LeaseSnapshot;
import io.ternmq.shard.lease.Leases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ranges are only a cheaper way to store leases. A request with an attempt id gets a lease for each message instead. */
class LeaseRangeTest {
    private static final int QUEUE_IN_FLIGHT_MAX = 8_192;

    @Test
    void noConsumerOrOperatorCanTellRangesFromSingleLeases() {
        for (long seed : Seeds.range(20).toArray()) {
            try (Script ranged = new Script(seed, true);
                    Script single = new Script(seed, false)) {
                for (int step = 0; step < 150; step++) {
                    assertThat(ranged.step()).as("seed %d, step %d", seed, step).isEqualTo(single.step());
                }
            }
        }
    }

    @Test
    void acknowledgingARangeOfAFullQueueWakesAWaitingRequest() {
        try (Script script = new Script(0, true)) {
            for (int i = 0; i < QUEUE_IN_FLIGHT_MAX + 3; i++) {
                script.shard.send("orders", 0, "m", Map.of());
                script.shard.work();
            }
            Consuming.Take first = script.group.ask(QUEUE_IN_FLIGHT_MAX / 2, Consuming.INVISIBLE_MS, 0);
            Consuming.Take rest = script.group.ask(QUEUE_IN_FLIGHT_MAX, Consuming.INVISIBLE_MS, 0);
            Consuming.Take waiting = script.group.ask(8, Consuming.INVISIBLE_MS, 10_000);
            assertThat(rest.command.leased().get(0).offsets().length).isEqualTo(QUEUE_IN_FLIGHT_MAX / 2);
            assertThat(waiting.answered).isFalse();
            assertThat(script.shard.limitProblems())
                    .singleElement()
                    .asString()
                    .startsWith("partition-open-messages: limit reached")
                    .contains("by billing");

            long[] offsets = LongStream.range(200, 600).toArray();
            assertThat(script.acknowledge(LeaseHandle.of("billing", "orders", 0, first.command.popTimeMs(), offsets)))
                    .isEqualTo(LeaseStatus.DONE);
            script.shard.work();

            assertThat(waiting.held()).hasSize(3);
        }
    }

    @Test
    void largeReceivesShareOneRecordAndACrashStillHidesTheirMessages() {
        try (Script script = new Script(0, true)) {
            int receiveCount = QUEUE_IN_FLIGHT_MAX / 4;
            for (int i = 0; i < QUEUE_IN_FLIGHT_MAX; i++) {
                script.shard.send("orders", 0, "m", Map.of());
                script.shard.work();
            }
            assertThat(script.group.take(receiveCount)).hasSize(receiveCount);
            long endPosition = script.shard.log().endPosition();

            for (int i = 0; i < 2; i++) {
                assertThat(script.group.take(receiveCount)).hasSize(receiveCount);
            }
            assertThat(script.shard.log().endPosition()).isEqualTo(endPosition);

            script.disk.kill();
            script.shard.reopenAfterCrash();
            script.shard.work();
            assertThat(script.group.take(1)).isEmpty();
            script.shard.advance(Consuming.INVISIBLE_MS + 1);
            assertThat(script.group.take(1)).extracting(Held::offset).containsExactly(0L);
        }
    }

    @ParameterizedTest
    @CsvSource({"20, 100, 65536", "21, 100, 65536", "1000, 7, 65536", "1000, 100, 1000", "1000, 100, 1"})
    void aRangeEndsAtTheSameLimitsAsSingleLeases(int inFlightMax, int countMax, int bytesMax) {
        try (Script ranged = new Script(0, true);
                Script single = new Script(0, false)) {
            assertThat(ranged.takeWithin(inFlightMax, countMax, bytesMax))
                    .hasSizeBetween(1, 11)
                    .isEqualTo(single.takeWithin(inFlightMax, countMax, bytesMax));
        }
    }

    /** A seeded sequence of operations on one shard. Each step returns what can be observed. */
    private static final class Script implements AutoCloseable {
        private final FaultyDisk disk = new FaultyDisk(1);
        private final ShardFixture shard =
                new ShardFixture(disk::root, LogSettings.defaults().withSizes(262_144, 16_384, 4_096));
        private final Random random;
        private final boolean inRanges;
        private final Consuming group;

        /** The recent deliveries, whose handles may be stale. */
        private final List<List<Held>> deliveries = new ArrayList<>();

        private int counter;

        Script(long seed, boolean inRanges) {
            this.random = new Random(seed);
            this.inRanges = inRanges;
            shard.topic("orders", 2);
            var config = new GroupConfig("billing", true, true, false, 1, 2, true, Map.of(), RetryPolicy.CLASSIC);
            group = Consuming.of(shard, config, "orders");
            group.tagFilter = tagHash -> tagHash != TagHash.of("unwanted");
        }

        List<Object> step() {
            int kind = random.nextInt(40);
            Object result = kind < 10 || deliveries.isEmpty() ? sendAndTake(kind) : settle(kind);
            int inFlight = shard.<Integer>ask(outcome -> shard.shard().leases().countInFlight(outcome));
            return List.of(kind, result, inFlight, group.committed(0), group.committed(1));
        }

        List<Held> takeWithin(int inFlightMax, int countMax, int bytesMax) {
            shard.shard().leases().setInFlightMax(inFlightMax);
            for (int i = 0; i < 30; i++) {
                shard.send("orders", 0, "m", Map.of(PropertyNames.TAGS, i == 2 ? "unwanted" : "wanted"));
                shard.work();
            }
            return group.take(new AcquireLeases.Options(countMax, bytesMax, 1_000, null, inRanges ? null : "id", null));
        }

        /** Takes all there is, because the order in which simultaneously expired leases return is not defined. */
        private List<Held> sendAndTake(int kind) {
            for (int i = random.nextInt(12); i > 0; i--) {
                String tag = random.nextInt(5) == 0 ? "unwanted" : "wanted";
                shard.send("orders", random.nextInt(2), "m" + counter++, Map.of(PropertyNames.TAGS, tag));
                shard.work();
            }
            group.ordered = kind == 0 && random.nextInt(8) == 0;
            String attemptId = "attempt " + counter++;
            long leaseMs = 1L + random.nextInt(5_000); // some expire before the changes are next recorded
            List<Held> held = new ArrayList<>(group.take(
                    new AcquireLeases.Options(1_000, 1 << 20, leaseMs, null, inRanges ? null : attemptId, null)));
            held.sort(Comparator.comparing(Held::body));
            if (!held.isEmpty()) {
                deliveries.add(0, held);
            }
            return held;
        }

        private Object settle(int kind) {
            List<Held> delivery = deliveries.get(random.nextInt(Math.min(3, deliveries.size())));
            Held one = delivery.get(random.nextInt(delivery.size()));
            QueueRef queue = group.handle(one).queue();
            switch (kind) {
                case 10 -> group.tryAgain(one, 1 + random.nextInt(100_000), 0);
                case 11 -> group.takeBack(one, 0);
                case 12, 13, 14, 15 -> shard.advance(random.nextInt(300));
                case 16, 17 -> shard.advance(random.nextInt(3_000));
                case 18 -> restartAtTimes();
                default -> {
                    return query(kind, delivery, one, queue);
                }
            }
            return "";
        }

        private Object query(int kind, List<Held> delivery, Held one, QueueRef queue) {
            return switch (kind) {
                case 19, 20 -> group.change(one, 1 + random.nextInt(3_000));
                case 21 -> group.bury(one);
                case 22 ->
                    shard.<Leases.MessageProgress>ask(
                            outcome -> shard.shard().leases().find(queue, one.offset(), outcome));
                case 23 ->
                    shard
                            .<List<LeaseSnapshot>>ask(
                                    outcome -> shard.shard().leases().list("billing", topic -> true, 1_000, outcome))
                            .stream()
                            .map(LeaseSnapshot::toString)
                            .sorted()
                            .toList();
                case 24 -> acknowledge(group.handle(one).withPopTime(one.popTimeMs() + 1));
                case 25 -> acknowledge(new LeaseHandle(queue, new long[] {one.offset(), 1L << 32}, one.popTimeMs()));
                default -> {
                    long[] offsets = delivery.stream()
                            .filter(each -> group.handle(each).queue().equals(queue) && random.nextInt(4) > 0)
                            .mapToLong(Held::offset)
                            .toArray();
                    yield acknowledge(new LeaseHandle(queue, offsets, one.popTimeMs()));
                }
            };
        }

        LeaseStatus acknowledge(LeaseHandle handle) {
            return shard.ask(outcome -> shard.shard().leases().acknowledge(handle, outcome));
        }

        private void restartAtTimes() {
            switch (random.nextInt(4)) {
                case 0 -> disk.kill();
                case 1 -> shard.stopQuietly();
                default -> {
                    return;
                }
            }
            shard.reopenAfterCrash();
            shard.work();
        }

        @Override
        public void close() {
            shard.close();
        }
    }
}
