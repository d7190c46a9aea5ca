package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
