package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.storage.FaultyDisk;
import org.junit.jupiter.api.Test;

class PartitionCountTest {
    @Test
    void puttingAnUnchangedTopicWritesNothing() {
        try (ShardFixture shard = new ShardFixture(new FaultyDisk(1)::root)) {
            assertThat(shard.topic("orders", 2).part())
                    .isSameAs(shard.topic("orders", 2).part());
        }
    }
}
