package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.LogPin;
import io.ternmq.log.LogSettings;
import io.ternmq.log.fault.SegmentFreedException;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.command.StateCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the files of purged messages leave the disk. */
class DeferredDeletionTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    private Path folder;

    @Test
    void withoutBackupsTheyStayForTheGracePeriodAlsoAcrossARestart() {
        try (ShardFixture shard = purged(Long.MAX_VALUE, false)) {
            shard.restart();
            shard.run(HOUR_MS / 2);
            assertThat(firstSegment()).exists();

            shard.run(HOUR_MS);
            assertThat(firstSegment()).doesNotExist();
        }
    }

    @Test
    void withScheduledBackupsTheyStayUntilEveryActiveDestinationHasThem() {
        try (ShardFixture shard = purged(Long.MAX_VALUE, true)) {
            shard.run(100 * HOUR_MS);
            assertThat(firstSegment()).exists();

            long nowMs = shard.clock.time();
            BackupPositions own = new BackupPositions(List.of())
                    .with(BackupPositions.OWN, shard.log().endPosition(), nowMs);
            BackupPositions both = own.with("other", 0, nowMs);
            shard.<BackupPositions>tell(outcome -> StateCommands.put(BackupPositions.KEY, both, outcome));
            shard.run(70 * HOUR_MS);
            assertThat(firstSegment()).exists();

            shard.run(3 * HOUR_MS);
            assertThat(firstSegment()).doesNotExist();
        }
    }

    @Test
    void theyDoNotStayBeyondTheSizeLimit() {
        try (ShardFixture shard = purged(50_000, true)) {
            assertThat(firstSegment()).doesNotExist();
            assertThat(shard.events).isEmpty();
        }
    }

    @Test
    void theyDoNotStayOnADiskThatIsNearlyFull() {
        var disk = new FaultyDisk(1);
        disk.capacity(64 << 20);
        try (ShardFixture shard = purged(new ShardFixture(disk::root, settings(Long.MAX_VALUE, true)))) {
            assertThat(disk.paths()).noneMatch(path -> path.endsWith("00000000000000000000.log"));
            assertThat(shard.events).isEmpty();
        }
    }

    @Test
    void aRunningBackupKeepsThemUntilSendsNeedTheirSpace() throws IOException {
        var disk = new FaultyDisk(1);
        disk.capacity(100 << 20);
        try (var shard = new ShardFixture(disk::root, settings(Long.MAX_VALUE, false))) {
            shard.topic("orders", 1);
            shard.send("orders", "x".repeat(20_000));
            try (LogPin pin = shard.log().pin()) {
                purged(shard);
                assertThat(pin.read(0, 1_024).isCorrupt()).isFalse();
                assertThat(shard.shard().space().pinnedBytes()).isPositive();

                disk.capacity(disk.usedBytes() * 21 / 20);
                shard.run(60_000);

                assertThat(disk.paths()).noneMatch(path -> path.endsWith("00000000000000000000.log"));
                assertThat(shard.shard().space().pinnedBytes()).isZero();
                assertThatThrownBy(() -> pin.read(0, 1_024)).isInstanceOf(SegmentFreedException.class);
            }
        }
    }

    /** Otherwise the latest purge could not be undone, although older files are kept that no undo can use. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thoseThatWereFreedFirstGoFirstWhereverTheyAreInTheLog(boolean restarts) {
        var disk = new FaultyDisk(1);
        try (var shard = new ShardFixture(disk::root, settings(Long.MAX_VALUE, true))) {
            for (String topic : List.of("older", "newer")) {
                shard.topic(topic, 1);
                IntStream.range(0, 100).forEach(i -> shard.send(topic, "x".repeat(1_000)));
            }
            long end = shard.log().endPosition();
            for (String topic : List.of("newer", "older")) {
                shard.purge(topic);
                shard.run(HOUR_MS / 3);
                shard.topic("after-" + topic, 1);
                shard.run(HOUR_MS / 3);
            }
            if (restarts) {
                shard.restart();
            }
            List<String> before = disk.paths();

            shard.log()
                    .setRetention(
                            settings(shard.log().endPosition() - 30_000, true).retention());
            shard.run(60_000);

            assertThat(before.stream()
                            .filter(path ->
                                    path.endsWith(".log") && !disk.paths().contains(path))
                            .map(path -> Segment.begin(path.substring("log/".length()))))
                    .hasSizeGreaterThan(1)
                    .allMatch(begin -> begin == 0 || begin > end / 2); // the first segment has no message
        }
    }

    private ShardFixture purged(long bytesMax, boolean isScheduled) {
        return purged(new ShardFixture(() -> DiskDirectory.open(folder), settings(bytesMax, isScheduled)));
    }

    private static LogSettings settings(long bytesMax, boolean isScheduled) {
        return LogSettings.defaults()
                .withSizes(16_384, 0, 4_096)
                .withSpace(new LogSettings.RetentionPolicy(1_000 * HOUR_MS, bytesMax, HOUR_MS, isScheduled), 0)
                .withScrub(0);
    }

    private static ShardFixture purged(ShardFixture shard) {
        shard.topic("orders", 1);
        for (int i = 0; i < 100; i++) {
            shard.send("orders", "x".repeat(1_000));
        }
        shard.purge("orders");
        shard.run(HOUR_MS / 6);
        assertThat(shard.log().startPosition()).isPositive();
        return shard;
    }

    private Path firstSegment() {
        return folder.resolve("log/00000000000000000000.log");
    }
}
