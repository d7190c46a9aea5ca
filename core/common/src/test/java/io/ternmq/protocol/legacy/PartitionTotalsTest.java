package io.ternmq.protocol.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionTotalsTest {

    @Test
    void everyTotalIsExactAndGrowingMovesNoPartition() {
        var random = new Random(53);
        int grown = 0;
        for (int round = 0; round < 2_000; round++) {
            int shardsMax = 1 + random.nextInt(8);
            int total = 1 + random.nextInt(12);
            int shards = PartitionTotals.create(total, shardsMax).shardCount();
            PartitionMap map = PartitionMap.uniform(shards, total / shards);
            for (int step = 0; step < 3; step++) {
                int queues = total / map.shardCount();
                assertThat(map.partitionCount(queues)).isEqualTo(total);
                int wanted = total + 1 + random.nextInt(6);
                PartitionMap next;
                try {
                    next = PartitionTotals.grow(map, wanted, shardsMax, FeatureLevel.V0_1);
                } catch (RejectedException impossible) {
                    assertThat(wanted % map.shardCount()).isPositive();
                    continue;
                }
                assertThat(places(next, wanted)).doesNotHaveDuplicates().containsSequence(places(map, total));
                assertThat(next.shardCount()).isLessThanOrEqualTo(shardsMax);
                assertThat(PartitionFormula.of(next)).isNotNull();
                map = next;
                total = wanted;
                grown++;
            }
        }
        assertThat(grown).isGreaterThan(1_000);
    }

    private static List<String> places(PartitionMap map, int total) {
        return IntStream.range(0, total)
                .mapToObj(partition -> map.shard(partition) + "/" + map.queue(partition))
                .toList();
    }
}
