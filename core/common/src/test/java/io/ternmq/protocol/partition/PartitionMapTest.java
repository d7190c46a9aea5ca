package io.ternmq.protocol.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionMapTest {
    @Property(seed = "1", tries = 200)
    void newTopicsOfAnySizeKeepTheShardsEven(@ForAll long seed) {
        var random = new Random(seed);
        long[] loads = new long[1 + random.nextInt(12)];
        for (int topic = 0; topic < 30; topic++) {
            int total = 1 + random.nextInt(20);
            PartitionMap map = PartitionMap.placed(total, loads);
            Arrays.setAll(loads, shard -> loads[shard] + map.queueCount(shard));

            assertThat(map.count()).isEqualTo(total);
            assertThat(map.queuesMax()).isEqualTo((total - 1) / loads.length + 1);
            var range = LongStream.of(loads).summaryStatistics();
            assertThat(range.getMax() - range.getMin()).isLessThanOrEqualTo(1);
            assertThat(PartitionMap.parse(map.toString(), total)).isEqualTo(map);
        }
    }

    @Property(seed = "1", tries = 200)
    void growingAppendsPartitionsToTheShardsWithTheFewest(@ForAll long seed) {
        var random = new Random(seed);
        int shards = 1 + random.nextInt(4);
        PartitionMap map = PartitionMap.placed(
                1 + random.nextInt(8), random.longs(shards, 0, 9).toArray());
        for (int step = 0; step < 6; step++) {
            shards += random.nextInt(2);
            int total = map.count() + 1 + random.nextInt(5);
            PartitionMap grown = map.grownTo(total, random.longs(shards, 0, 9).toArray());

            int fewest = IntStream.range(0, shards).map(grown::queueCount).min().orElseThrow();
            for (int partition = 0; partition < total; partition++) {
                int shard = grown.shard(partition);
                int queue = grown.queue(partition);
                assertThat(grown.partition(shard, queue)).isEqualTo(partition);
                assertThat(map.partition(shard, queue)).isEqualTo(map.has(partition) ? partition : PartitionMap.NONE);
                assertThat(map.has(partition) || queue <= fewest).isTrue();
            }
            assertThat(grown.shard(total)).isEqualTo(PartitionMap.NONE);
            assertThat(grown.shards().toArray()).startsWith(map.shards().toArray());
            assertThat(PartitionMap.decode(grown.encode())).isEqualTo(grown);
            map = grown;
        }
    }

    @Test
    void queuesNeedNotRiseWithTheNumbers() {
        PartitionMap map = PartitionMap.parse("[0:1,2:0,0:0]", 3);

        assertThat(map.partition(0, 0)).isEqualTo(2);
        assertThat(map.activeCount(1)).isEqualTo(2);
        assertThat(map).hasToString("[0:1,2:0,0:0]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "[0]", "[0,1,2]", "[0,-1]", "[0,9999]", "[0:0,0:0]", "[0:0,1:1]", "[0:0,1]"})
    void aMalformedListIsRejected(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PartitionMap.parse(text, 2))
                .withMessageStartingWith("partition map: ");
    }
}
