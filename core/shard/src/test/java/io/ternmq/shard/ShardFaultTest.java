package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.GroupConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Shards on failing disks. {@code -Dternmq.seeds=2000} says how many seeded simulations run, {@code -Dternmq.seed=17}
 * replays one.
 */
@Tag("slow")
class ShardFaultTest {
    private static final long SEED = 1;
    private static final LogSettings SETTINGS = LogSettings.defaults().withSizes(65_536, 16_384, 4_096);

    @Test
    void failedFsyncStopsTheShardAndAcknowledgedMessagesSurviveARestart() {
        FaultyDisk disk = new FaultyDisk(SEED);
        try (ShardFixture shard = fixture(disk)) {
            shard.topic("orders", 1);
            shard.send("orders", "kept");

            disk.failForceAfter(0);
            ShardFixture.Sent failed = shard.send("orders", "unknown");
            ShardFixture.Sent late = shard.send("orders", "late");

            assertThat(failed.errorCode).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
            assertThat(late.errorCode).isEqualTo(ErrorCode.STOPPED);
            assertThat(shard.read("orders")).containsExactly("kept");
            assertThat(shard.events).anyMatch(event -> event.startsWith("stopped"));

            disk.crash();
            shard.reopenAfterCrash();
            assertThat(shard.read("orders")).startsWith("kept").doesNotContain("late");
        }
    }

    @Test
    void aFullDiskRefusesWritesWhileReadsGoOnAndTakesThemAgainWhenThereIsRoom() {
        FaultyDisk disk = new FaultyDisk(SEED);
        try (ShardFixture shard = fixture(disk)) {
            shard.topic("orders", 1);
            shard.send("orders", "first");
            disk.capacity(disk.usedBytes() + SETTINGS.reserveBytes() / 2);
            shard.advance(1_000);

            ShardFixture.Sent refused = sendUntilRefused(shard);
            assertThat(refused.errorCode).isEqualTo(ErrorCode.DISK_FULL);
            assertThat(shard.read("orders")).contains("first");

            disk.capacity(disk.usedBytes() + SETTINGS.reserveBytes() * 2);
            shard.maintain();
            shard.advance(10_000);
            shard.maintain();
            assertThat(shard.send("orders", "again").stored).isTrue();
            assertThat(shard.read("orders")).endsWith("again");
        }
    }

    @Test
    void aCorruptMessageIsCountedOnceWhereItIsSkipped() {
        FaultyDisk disk = new FaultyDisk(SEED);
        try (ShardFixture shard = fixture(disk)) {
            shard.topic("orders", 1);
            long nowMs = shard.clock.time();
            List<ShardFixture.Sent> corrupt = List.of(
                    shard.send("orders", "ordered"),
                    shard.sendDelayed("orders", "delayed", 1),
                    shard.sendTimed("orders", 0, "fires", nowMs + 500),
                    shard.sendTimed("orders", 0, "moves", nowMs + 7_200_000),
                    shard.sendTimed("orders", 0, "cancelled", nowMs + 7_200_000));
            shard.send("orders", "intact");
            shard.recall("orders", "cancelled", nowMs + 7_200_000);
            corrupt.forEach(sent -> disk.flipBit(
                    "log/" + "0".repeat(20) + ".log", sent.message(0).position() + 50, 0));

            var billing = Consuming.of(shard, GroupConfig.of("billing"), "orders");
            billing.ordered = true;
            assertThat(Consuming.bodies(billing.take(10))).containsExactly("intact");
            assertThat(shard.discards()).isEqualTo(Map.of(DiscardReason.UNREADABLE, 1L));

            shard.run(3 * 3_600_000);
            assertThat(shard.discards()).isEqualTo(Map.of(DiscardReason.UNREADABLE, 4L));
        }
    }

    @Test
    void diskFaultsNeitherLoseNorDuplicateAcknowledgedMessages() {
        AtomicLong damaged = new AtomicLong();
        seeds().forEach(seed -> simulate(seed, () -> {
            ShardSimulation simulation = new ShardSimulation(seed);
            simulation.run();
            damaged.addAndGet(simulation.damagedCount());
        }));
        assertThat(damaged.get()).as("messages that a flipped bit took").isPositive();
    }

    @Test
    void transactionStatesSurviveDiskFaultsAndRetention() {
        AtomicLong trimmed = new AtomicLong();
        seeds().forEach(seed -> simulate(seed, () -> {
            TransactionSimulation simulation = new TransactionSimulation(seed);
            simulation.run();
            trimmed.addAndGet(simulation.firstPositionKept());
        }));
        assertThat(trimmed.get()).as("retention took something").isPositive();
    }

    @Test
    void timersFireOnceUnlessRecalledDespiteDiskFaults() {
        seeds().forEach(seed -> simulate(seed, () -> new TimerSimulation(seed).run()));
    }

    @Test
    void leasesHaveOneHolderAndLoseNothingDespiteDiskFaults() {
        seeds().forEach(seed -> simulate(seed, () -> new LeaseSimulation(seed).run()));
    }

    @Test
    void laneMessagesGoToTheirConsumersDespiteDiskFaultsAndMembershipChanges() {
        AtomicLong deliveredToLanes = new AtomicLong();
        seeds().forEach(seed -> simulate(seed, () -> {
            LaneSimulation simulation = new LaneSimulation(seed);
            simulation.run();
            deliveredToLanes.addAndGet(simulation.deliveredToLanes());
        }));
        assertThat(deliveredToLanes.get()).as("messages handed to lanes").isPositive();
    }

    @Test
    void newestMessageOfEachKeyKeepsItsOffsetDespiteDiskFaults() {
        AtomicLong moved = new AtomicLong();
        AtomicLong gone = new AtomicLong();
        seeds().forEach(seed -> simulate(seed, () -> {
            CompactionSimulation simulation = new CompactionSimulation(seed);
            simulation.run();
            moved.addAndGet(simulation.movedCount());
            gone.addAndGet(simulation.goneCount());
        }));
        assertThat(moved.get()).as("messages that were moved").isPositive();
        assertThat(gone.get()).as("messages that were compacted away").isPositive();
    }

    @Test
    void replicasCompactAlikeAndNeverTooEarlyDespiteCrashes() {
        seeds().filter(seed -> seed % 4 == 0 || Seeds.isFirstGiven())
                .forEach(seed -> simulate(seed, () -> {
                    try {
                        new CleanerSimulation(seed).run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }));
    }

    private static LongStream seeds() {
        return Seeds.range(16);
    }

    private static void simulate(long seed, Runnable simulation) {
        try {
            simulation.run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("replay with -Dternmq.seed=" + seed + ": " + e.getMessage(), e);
        }
    }

    private static ShardFixture.Sent sendUntilRefused(ShardFixture shard) {
        String body = "x".repeat(1_000);
        for (int i = 0; i < 1_000; i++) {
            ShardFixture.Sent sent = shard.send("orders", 0, body, Map.of());
            shard.work();
            if (!sent.stored) {
                return sent;
            }
        }
        throw new AssertionError("the disk never became full");
    }

    static ShardFixture fixture(FaultyDisk disk) {
        return new ShardFixture(disk::root, SETTINGS);
    }
}
