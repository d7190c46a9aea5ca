package io.ternmq.protocol.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ternmq.protocol.partition.PartitionMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionFormulaTest {
    private record Place(int shard, int queue) {}

    @Property(seed = "1")
    void theNumbersAreTheReleasedIdsOfMergedQueues(
            @ForAll @IntRange(min = 1, max = 64) int shards, @ForAll @IntRange(max = 1_000_000) int id) {
        PartitionFormula map = PartitionFormula.over(shards);

        assertThat(new Place(map.shard(id), map.queue(id))).isEqualTo(new Place(id % shards, id / shards));
        assertThat(map.partition(id % shards, id / shards)).isEqualTo(id);
    }

    @Property(seed = "1", tries = 200)
    void growingOnlyAppendsPartitions(@ForAll long seed) {
        var random = new Random(seed);
        PartitionFormula map = PartitionFormula.over(1 + random.nextInt(3));
        int queues = 1 + random.nextInt(3);
        List<Place> places = new ArrayList<>();
        for (int step = 0; step < 6; step++) {
            for (int queue = 0; queue < queues; queue++) {
                for (int shard = 0; shard < map.shardCount(); shard++) {
                    if (!places.contains(new Place(shard, queue))) {
                        places.add(new Place(shard, queue));
                    }
                }
            }
            assertThat(map.partitionCount(queues)).isEqualTo(places.size());
            PartitionMap list = map.toMap(queues);
            assertThat(PartitionFormula.of(list).toMap(queues)).isEqualTo(list);
            assertThat(list.count()).isEqualTo(places.size());
            for (int number = 0; number < places.size(); number++) {
                Place place = places.get(number);
                assertThat(list.partition(place.shard(), place.queue())).isEqualTo(number);
                assertThat(new Place(map.shard(number), map.queue(number))).isEqualTo(place);
                assertThat(map.partition(place.shard(), place.queue())).isEqualTo(number);
                assertThat(number).isLessThan(map.partitionCount(place.queue() + 1));
            }
            assertThat(PartitionFormula.parse(map.toString())).isEqualTo(map);
            if (random.nextBoolean()) {
                map = map.extendedTo(map.shardCount() + 1 + random.nextInt(2), queues);
            }
            queues += random.nextInt(3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "2x4", "2,3", "2x4,2", "2x0,3", "2x4,3x2,4"})
    void aMapThatDoesNotGrowIsRejected(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> PartitionFormula.parse(text));
    }
}
