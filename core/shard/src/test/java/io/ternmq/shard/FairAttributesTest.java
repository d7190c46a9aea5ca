package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.RetryPolicy;
import io.ternmq.shard.command.StateCommands;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FairAttributesTest {
    @Test
    void fairKeysNeedTheirFeatureLevel() {
        var group = new GroupConfig(
                "render", true, true, false, 1, 3, true, Map.of("fair.header", "tenant"), RetryPolicy.CLASSIC);
        try (var old = new ShardFixture(
                new FaultyDisk(1)::root, LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096), FeatureLevel.V0_3)) {
            assertThat(old.<GroupConfig>tell(outcome -> StateCommands.putGroup(group, outcome)).detail)
                    .startsWith("fair.header: tenant needs feature level 5");
            old.finalizeUpgrade();
            assertThat(old.<GroupConfig>tell(outcome -> StateCommands.putGroup(group, outcome)).errorCode)
                    .isNull();
        }
    }
}
