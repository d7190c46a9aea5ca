package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.catalog.ClusterId;
import org.junit.jupiter.api.Test;

class ClusterIdTest {
    private static final LogSettings SETTINGS = LogSettings.defaults().withSizes(262_144, 16_384, 4_096);

    private static String id(ShardFixture shard) {
        return shard.shard().catalog().table().getOrDefault(ClusterId.KEY, "none");
    }

    @Test
    void aNewLogKeepsItsIdThroughARestart() {
        try (var shard = new ShardFixture(new FaultyDisk(1)::root, SETTINGS)) {
            String id = id(shard);
            shard.advance(1_000);
            shard.restart();

            assertThat(id(shard)).isEqualTo(id).hasSize(22);
        }
    }

    @Test
    void clustersWithTheSameAddressesDiffer() {
        assertThat(ClusterId.of(1, 1_000)).isNotIn(ClusterId.of(1, 1_001), ClusterId.of(2, 1_000));
    }
}
