package io.ternmq.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaPlacementTest {
    private static final int PORT = 10_911;

    @Test
    void shardsOfANewClusterAreSpreadEvenlyWhateverItsSize() {
        for (int count = 1; count <= 12; count++) {
            for (int replicas = 1; replicas <= count; replicas += 2) {
                for (int shards = 1; shards <= 32; shards++) {
                    ReplicaPlacement replicaPlacement = ReplicaPlacement.spread(nodes(count), shards, replicas);
                    String what = count + " nodes, " + replicas + " replicas, " + shards + " shards";
                    assertThat(replicaPlacement.members()).as(what).hasSize(shards);
                    for (List<NodeAddress> members : replicaPlacement.members()) {
                        assertThat(members).as(what).hasSize(replicas).doesNotHaveDuplicates();
                    }
                    assertEven(
                            what,
                            count,
                            replicaPlacement.members().stream()
                                    .flatMap(List::stream)
                                    .toList());
                    assertEven(what, count, replicaPlacement.leaders());
                }
            }
        }
    }

    @Test
    void allNodesComeToTheSame() {
        List<NodeAddress> nodes = nodes(7);
        ReplicaPlacement expected = ReplicaPlacement.spread(nodes, 5, 3);
        for (int seed = 0; seed < 20; seed++) {
            Collections.shuffle(nodes, new Random(seed));
            assertThat(ReplicaPlacement.spread(nodes, 5, 3)).isEqualTo(expected);
        }
    }

    @Test
    void leadersAreBalancedThroughAChainOfTransfers() {
        NodeAddress a = nodes(4).get(0);
        NodeAddress b = nodes(4).get(1);
        NodeAddress c = nodes(4).get(2);
        ReplicaPlacement replicaPlacement =
                new ReplicaPlacement(List.of(List.of(a), List.of(a, b), List.of(b, c), List.of(a, b)));
        assertThat(replicaPlacement.leaders()).containsExactlyInAnyOrder(a, a, b, c);
    }

    @Test
    void everyReplicaIsALeaderCandidate() {
        ReplicaPlacement replicaPlacement = ReplicaPlacement.spread(nodes(5), 3, 3);
        for (int shard = 0; shard < 3; shard++) {
            assertThat(replicaPlacement.preferredLeaders(shard))
                    .containsExactlyInAnyOrderElementsOf(
                            replicaPlacement.members().get(shard))
                    .startsWith(replicaPlacement.leaders().get(shard));
        }
    }

    private static void assertEven(String what, int nodes, Collection<NodeAddress> taken) {
        Map<NodeAddress, Integer> counts = new HashMap<>();
        taken.forEach(node -> counts.merge(node, 1, Integer::sum));
        int least = counts.size() < nodes ? 0 : Collections.min(counts.values());
        assertThat(Collections.max(counts.values()) - least).as(what).isLessThanOrEqualTo(1);
    }

    private static List<NodeAddress> nodes(int count) {
        return new ArrayList<>(IntStream.rangeClosed(1, count)
                .mapToObj(number -> new NodeAddress("10.0.0." + number, PORT))
                .toList());
    }
}
