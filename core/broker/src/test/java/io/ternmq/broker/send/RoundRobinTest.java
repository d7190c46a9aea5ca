package io.ternmq.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoundRobinTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 8, 2 * RoundRobin.NAMES_MAX})
    void topicsThatAreUsedInTurnReachAllPartitions(int topics) {
        RoundRobin rotation = new RoundRobin();
        Set<Integer> partitions = new HashSet<>();
        for (int round = 0; round < 100; round++) {
            partitions.add(Math.floorMod(rotation.counter("topic0").getAndIncrement(), 4));
            for (int topic = 1; topic < topics; topic++) {
                rotation.counter("topic" + topic).getAndIncrement();
            }
        }
        assertThat(partitions).hasSize(4);
    }
}
