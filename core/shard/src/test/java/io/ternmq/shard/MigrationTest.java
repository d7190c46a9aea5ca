package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ternmq.log.LogSettings;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.TopicConfig;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opening a log of the oldest level on a disk that fails. {@code ReleasedDataTest} opens the releases' own data. */
class MigrationTest {
    private static final LogSettings SETTINGS = RetentionSimulation.SETTINGS;
    private static final String LAG = "min.compaction.lag.ms";

    private static FaultyDisk diskWithOldestLog(long seed) throws IOException {
        var disk = new FaultyDisk(seed);
        var table = TopicConfig.of("table", 2).withAttributes(Map.of("cleanup.policy", "COMPACTION"));
        ShardFixture.writeOldestLog(disk::root, SETTINGS, table);
        return disk;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPowerCutAtAnyWriteLeavesTheLogMigratedOrUnchanged(boolean failsFsync) throws IOException {
        boolean isCut = true;
        for (int count = 0; isCut; count++) {
            FaultyDisk cut = diskWithOldestLog(count);
            if (failsFsync) {
                cut.failForceAfter(count);
            } else {
                cut.failWriteAfter(count);
            }
            try {
                new ShardFixture(cut::root, SETTINGS).work();
            } catch (RuntimeException injected) {
                assertThat(cut.hasPendingFailure()).as("%s", injected).isFalse();
            }
            isCut = !cut.hasPendingFailure();
            cut.crash();

            assertMigrates(cut);
        }
    }

    @Test
    void aFullDiskIsNamedWithTheBytesThatSuffice() throws IOException {
        FaultyDisk disk = diskWithOldestLog(1);
        long usedBytes = disk.usedBytes();
        disk.capacity(usedBytes);

        String message = catchThrowableOfType(LogOpenException.class, () -> new ShardFixture(disk::root, SETTINGS))
                .getMessage();

        assertThat(message).contains("too full to migrate the data from feature level 2", "Nothing was changed");
        disk.kill();
        disk.capacity(usedBytes + Long.parseLong(message.replaceAll(".*Free (\\d+) bytes.*", "$1")));
        assertMigrates(disk);
    }

    private static void assertMigrates(FaultyDisk disk) {
        try (var shard = new ShardFixture(disk::root, SETTINGS)) {
            Catalog catalog = shard.shard().catalog();
            assertThat(catalog.featureLevel()).isEqualTo(FeatureLevel.OLDEST_SERVED);
            assertThat(catalog.topic("table").config().attributes())
                    .containsEntry(LAG, Long.toString(RetentionSimulation.SERVER_MS));
        }
    }
}
