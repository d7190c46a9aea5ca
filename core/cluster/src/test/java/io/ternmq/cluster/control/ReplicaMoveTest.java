package io.ternmq.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeZones;
import io.ternmq.cluster.config.ReplicaPlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaMoveTest {
    private static final int SEEDS = 200;
    private static final int REPLICAS = 3;
    private static final int MOVES_MAX = 500;

    @Test
    void aNewClusterIsLeftAlone() {
        for (int count = REPLICAS; count < 12; count++) {
            for (int shards = 1; shards <= 32; shards++) {
                List<NodeAddress> nodes = nodes(count);
                assertThat(ReplicaMove.next(
                                ReplicaPlacement.spread(nodes, shards, REPLICAS), nodes, REPLICAS, NodeZones.NONE))
                        .as(count + " nodes, " + shards + " shards")
                        .isNull();
            }
        }
    }

    @Test
    void aNodeThatJoinsGetsItsShareAndNothingElseMoves() {
        List<NodeAddress> six = nodes(6);
        var cluster = new Moves(ReplicaPlacement.spread(nodes(5), 10, REPLICAS), six);
        assertThat(cluster.run()).isEqualTo(5); // of 30 replicas
        assertThat(cluster.loads()).containsOnly(5);
    }

    @Test
    void theShardsOfARemovedNodeAreOnOthersSoon() {
        List<NodeAddress> nodes = nodes(5);
        NodeAddress gone = nodes.get(2);
        List<List<NodeAddress>> left = ReplicaPlacement.spread(nodes, 10, REPLICAS).members().stream()
                .map(members ->
                        members.stream().filter(node -> !node.equals(gone)).toList())
                .toList();
        List<NodeAddress> alive =
                nodes.stream().filter(node -> !node.equals(gone)).toList();
        var cluster = new Moves(new ReplicaPlacement(left), alive);
        assertThat(cluster.run()).isEqualTo(6);
        assertThat(cluster.replicaPlacement.members())
                .allSatisfy(members -> assertThat(members).hasSize(REPLICAS).doesNotContain(gone));
    }

    @Test
    void aNodeThatBeganAloneSharesWithThoseThatJoin() {
        var cluster = new Moves(ReplicaPlacement.spread(nodes(1), 5, REPLICAS), nodes(5));
        cluster.run();
        assertThat(cluster.replicaPlacement.members())
                .allSatisfy(members -> assertThat(members).hasSize(REPLICAS));
        assertThat(cluster.loads()).containsOnly(3);
    }

    @Test
    void whileANodeIsAwayNothingIsMovedForTheSakeOfBalance() {
        List<NodeAddress> six = nodes(6);
        ReplicaPlacement replicaPlacement = ReplicaPlacement.spread(nodes(5), 10, REPLICAS);
        assertThat(ReplicaMove.next(replicaPlacement, six.subList(1, 6), REPLICAS, NodeZones.NONE))
                .isNull();
    }

    @Test
    void fromAnywhereItComesToAnEvenSpreadAndNoShardHasTooFewNodesMeanwhile() {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            List<NodeAddress> nodes = nodes(REPLICAS + random.nextInt(8));
            var members = new ArrayList<List<NodeAddress>>();
            for (int shard = 1 + random.nextInt(20); shard > 0; shard--) {
                Collections.shuffle(nodes, random);
                members.add(List.copyOf(nodes.subList(0, REPLICAS)));
            }
            var cluster = new Moves(new ReplicaPlacement(members), nodes);
            assertThat(cluster.run()).as("seed " + seed).isLessThan(members.size() * REPLICAS);
            Collection<Integer> loads = cluster.loads();
            int least = loads.size() < nodes.size() ? 0 : Collections.min(loads);
            assertThat(Collections.max(loads) - least).as("seed " + seed).isLessThanOrEqualTo(1);
        }
    }

    /** A cluster that does what is said. */
    private static final class Moves {
        private final List<NodeAddress> alive;
        private ReplicaPlacement replicaPlacement;

        Moves(ReplicaPlacement replicaPlacement, List<NodeAddress> alive) {
            this.replicaPlacement = replicaPlacement;
            this.alive = alive;
        }

        /** @return how many replicas were copied */
        int run() {
            int copied = 0;
            for (int moves = 0; moves < MOVES_MAX; moves++) {
                ReplicaMove move = ReplicaMove.next(replicaPlacement, alive, REPLICAS, NodeZones.NONE);
                if (move == null) {
                    return copied;
                }
                List<List<NodeAddress>> members = new ArrayList<>(replicaPlacement.members());
                List<NodeAddress> before = members.get(move.shard());
                List<NodeAddress> nodes = move.applyTo(before);
                copied += move.added().size();
                if (!move.removed().isEmpty()) {
                    assertThat(nodes).hasSizeGreaterThanOrEqualTo(REPLICAS);
                }
                assertThat(move.added().size() + move.removed().size())
                        .as("without zones, replicas change one at a time")
                        .isOne();
                assertThat(nodes)
                        .doesNotHaveDuplicates()
                        .hasSize(before.size()
                                + move.added().size()
                                - move.removed().size());
                members.set(move.shard(), nodes);
                replicaPlacement = new ReplicaPlacement(members);
            }
            throw new AssertionError("still moves after " + MOVES_MAX + " steps");
        }

        Collection<Integer> loads() {
            Map<NodeAddress, Integer> loads = replicaPlacement.members().stream()
                    .flatMap(List::stream)
                    .collect(Collectors.toMap(Function.identity(), node -> 1, Integer::sum));
            return loads.values();
        }
    }

    private static List<NodeAddress> nodes(int count) {
        return new ArrayList<>(IntStream.rangeClosed(1, count)
                .mapToObj(number -> new NodeAddress("10.0.0." + number, 10_911))
                .toList());
    }
}
