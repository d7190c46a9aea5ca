package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.TopicTotals;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionCountTest {
    @Test
    void puttingAnUnchangedTopicWritesNothing() {
        try (ShardFixture shard = new ShardFixture(new FaultyDisk(1)::root)) {
            assertThat(shard.topic("orders", 2).part())
                    .isSameAs(shard.topic("orders", 2).part());
        }
    }

    @Test
    void aChangeIsRejectedUntilAllReplicasAreKnownToBeUpgraded() {
        try (ShardFixture shard =
                new ShardFixture(new FaultyDisk(1)::root, LogSettings.defaults(), FeatureLevel.V0_1)) {
            shard.withFollowers(ShardFixture.Followers.ONE_SILENT).topic("orders", 2);
            assertThat(shard.tell(ShardFixture.put("orders", 3, Map.of())).errorCode)
                    .isEqualTo(ErrorCode.BUSY);

            shard.withFollowers(ShardFixture.Followers.ONE_OLDER).topic("orders", 2);
            assertThat(shard.<Topic>tell(outcome -> TopicTotals.grow("orders", 3, outcome)).errorCode)
                    .isEqualTo(ErrorCode.BUSY);

            shard.withFollowers(ShardFixture.Followers.UPGRADED).work();
            shard.withFollowers(ShardFixture.Followers.ONE_SILENT);
            assertThat(shard.topic("orders", 3).queueCount()).isEqualTo(3);
        }
    }
}
