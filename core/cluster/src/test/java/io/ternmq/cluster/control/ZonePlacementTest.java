package io.ternmq.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeZones;
import io.ternmq.cluster.config.ReplicaPlacement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ZonePlacementTest {
    private static final int SEEDS = 300;
    private static final int MOVES_MAX = 1_000;

    private static List<NodeAddress> nodes(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new NodeAddress("node" + i, 10_911))
                .toList();
    }

    /** Each of three zones gets the given number of nodes, and the other nodes get random zones. */
    private static NodeZones zones(List<NodeAddress> nodes, int perZoneMin, Random random) {
        List<NodeAddress> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        Map<NodeAddress, String> zones = new HashMap<>();
        for (int i = 0; i < shuffled.size(); i++) {
            zones.put(shuffled.get(i), "zone-" + (i < 3 * perZoneMin ? i % 3 : random.nextInt(3)));
        }
        return new NodeZones(zones);
    }

    private static ReplicaPlacement settle(
            ReplicaPlacement start, List<NodeAddress> alive, int replicas, NodeZones zones) {
        ReplicaPlacement placement = start;
        for (int moves = 0; moves < MOVES_MAX; moves++) {
            ReplicaMove move = ReplicaMove.next(placement, alive, replicas, zones);
            if (move == null) {
                return placement;
            }
            List<List<NodeAddress>> members = new ArrayList<>(placement.members());
            List<NodeAddress> before = members.get(move.shard());
            List<NodeAddress> changed = move.applyTo(before);
            assertThat(changed)
                    .doesNotHaveDuplicates()
                    .hasSize(
                            before.size() + move.added().size() - move.removed().size());
            if (!move.removed().isEmpty()) {
                assertThat(changed).hasSizeGreaterThanOrEqualTo(replicas);
            }
            if (move.added().size() + move.removed().size() > 1) {
                // A node without a zone may run an earlier version, which cannot be staged.
                assertThat(move.added()).allMatch(zones::hasZone);
                // The members that stay can elect a leader without those that come or go.
                assertThat(2 * (before.size() - move.removed().size()))
                        .isGreaterThan(Math.max(before.size(), changed.size()));
            }
            // A joint configuration needs a majority of both sides, so it survives whatever both of them survive.
            if (survivesAnyZone(before, zones)) {
                assertThat(survivesAnyZone(changed, zones))
                        .as("%s after %s in %s", changed, move, zones)
                        .isTrue();
            }
            members.set(move.shard(), changed);
            placement = new ReplicaPlacement(members);
        }
        throw new AssertionError("the replicas keep moving: " + placement + " in " + zones);
    }

    private static boolean survivesAnyZone(List<NodeAddress> voters, NodeZones zones) {
        return voters.stream().allMatch(node -> 2 * zones.replicasWith(node, voters) < voters.size());
    }

    private static void assertSurvivesAnyZone(ReplicaPlacement placement, int replicas, NodeZones zones) {
        assertThat(placement.members())
                .as("%s", zones)
                .allSatisfy(members -> assertThat(members)
                        .hasSize(replicas)
                        .allMatch(node -> 2 * zones.replicasWith(node, members) < replicas));
    }

    @Test
    void aNewClusterSurvivesAnyZoneInAnyOrderOfItsNodes() {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            int replicas = random.nextBoolean() ? 3 : 5;
            List<NodeAddress> nodes = new ArrayList<>(nodes(6 + random.nextInt(6)));
            NodeZones zones = zones(nodes, replicas / 2, random);
            int shards = 1 + random.nextInt(12);

            ReplicaPlacement placement = ReplicaPlacement.spread(nodes, shards, replicas, zones);

            assertSurvivesAnyZone(placement, replicas, zones);
            Collections.shuffle(nodes, random);
            assertThat(ReplicaPlacement.spread(nodes, shards, replicas, zones)).isEqualTo(placement);
        }
    }

    @Test
    void aNewClusterIgnoresZonesUnlessEveryNodeHasOne() {
        List<NodeAddress> nodes = nodes(5);
        var zones = new NodeZones(Map.of(nodes.get(0), "a", nodes.get(1), "a", nodes.get(2), ""));

        assertThat(ReplicaPlacement.spread(nodes, 4, 3, zones)).isEqualTo(ReplicaPlacement.spread(nodes, 4, 3));
    }

    @Test
    void anyPlacementAndAnyNewCountSettleSoThatAZoneCanBeLost() {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            List<NodeAddress> nodes = nodes(6 + random.nextInt(4));
            NodeZones zones = zones(nodes, 2, random);
            ReplicaPlacement placement =
                    ReplicaPlacement.spread(nodes, 1 + random.nextInt(8), 1 + random.nextInt(nodes.size()));
            for (int replicas : new int[] {3, 5, 3}) {
                placement = settle(placement, nodes, replicas, zones);
                assertSurvivesAnyZone(placement, replicas, zones);
            }
        }
    }

    @Test
    void everyConfigurationSurvivesAnyZoneWhileNodesJoinAndTheCountChanges() {
        for (int seed = 0; seed < SEEDS / 3; seed++) {
            var random = new Random(seed);
            List<NodeAddress> nodes = new ArrayList<>(nodes(9 + random.nextInt(4)));
            Map<NodeAddress, String> byNode = new HashMap<>();
            for (int i = 0; i < nodes.size(); i++) {
                String zone = i < 9
                        ? "zone-" + i % 3
                        : List.of("zone-0", "zone-3", "").get(random.nextInt(3));
                byNode.put(nodes.get(i), zone);
            }
            var zones = new NodeZones(byNode);
            ReplicaPlacement placement = ReplicaPlacement.spread(nodes.subList(0, 3), 1 + random.nextInt(8), 3);
            Collections.shuffle(nodes.subList(3, nodes.size()), random);
            for (int count = 4; count <= nodes.size(); count++) {
                placement = settle(placement, nodes.subList(0, count), 3, zones);
                assertSurvivesAnyZone(placement, 3, zones);
            }
            for (int change = 0; change < 4; change++) {
                int replicas = 3 + 2 * random.nextInt(3);
                placement = settle(placement, nodes, replicas, zones);
                assertSurvivesAnyZone(placement, replicas, zones);
            }
        }
    }

    @Test
    void aFourthReplicaWaitsForTheFifthButAShardThatIsAlreadyAtRiskGetsIt() {
        List<NodeAddress> nodes = nodes(5);
        Map<NodeAddress, String> byNode = new HashMap<>();
        IntStream.range(0, 5).forEach(i -> byNode.put(nodes.get(i), "zone-" + i % 3));
        var zones = new NodeZones(byNode);
        List<NodeAddress> four = nodes.subList(0, 4);
        List<NodeAddress> three = nodes.subList(0, 3);
        var spread = new ReplicaPlacement(List.of(three));

        assertThat(ReplicaMove.next(spread, four, 5, zones)).isNull();
        assertThat(ReplicaMove.next(spread, nodes, 5, zones))
                .isEqualTo(new ReplicaMove(0, nodes.subList(3, 5), List.of()));
        assertThat(ReplicaMove.next(new ReplicaPlacement(List.of(three, nodes.subList(1, 3))), four, 5, zones))
                .isEqualTo(new ReplicaMove(1, List.of(nodes.get(3)), List.of()));
    }

    @Test
    void aMemberThatHasNeverReportedItsZoneMayBeInAnyZone() {
        List<NodeAddress> nodes = nodes(5);
        Map<NodeAddress, String> byNode = new HashMap<>();
        IntStream.range(1, 5).forEach(i -> byNode.put(nodes.get(i), "zone-" + i % 3));
        var zones = new NodeZones(byNode);
        var three = new ReplicaPlacement(List.of(nodes.subList(0, 3)));
        var four = new ReplicaPlacement(List.of(nodes.subList(0, 4)));

        assertThat(ReplicaMove.next(three, nodes.subList(1, 4), 5, zones)).isNull();
        assertThat(ReplicaMove.next(three, nodes.subList(1, 5), 5, zones))
                .isEqualTo(new ReplicaMove(0, nodes.subList(3, 5), List.of()));
        assertThat(ReplicaMove.next(four, nodes.subList(1, 5), 5, zones))
                .isEqualTo(new ReplicaMove(0, nodes.subList(4, 5), List.of()));
    }

    @Test
    void aSwapThatHasBegunGoesOnWhileItIsPossibleAndNothingIsMoreUrgent() {
        List<NodeAddress> nodes = nodes(5);
        Map<NodeAddress, String> byNode = new HashMap<>();
        IntStream.range(0, 5).forEach(i -> byNode.put(nodes.get(i), "zone-" + i % 3));
        var zones = new NodeZones(byNode);
        List<NodeAddress> three = nodes.subList(0, 3);
        var placement = new ReplicaPlacement(List.of(three, three));
        var begun = new ReplicaMove(0, List.of(nodes.get(4)), List.of(nodes.get(1)));
        var other = new ReplicaMove(1, List.of(nodes.get(3)), List.of(nodes.get(0)));
        var finished = new ReplicaPlacement(List.of(begun.applyTo(three), three));
        byNode.put(nodes.get(4), "zone-0");

        assertThat(begun.precedes(other, placement, nodes, zones)).isTrue();
        assertThat(begun.precedes(other, finished, nodes, zones)).isFalse();
        assertThat(begun.precedes(other, placement, nodes.subList(0, 4), zones)).isFalse();
        assertThat(begun.precedes(other, placement, nodes, new NodeZones(byNode)))
                .isFalse();
        assertThat(begun.precedes(new ReplicaMove(1, nodes.subList(3, 5), List.of()), placement, nodes, zones))
                .isFalse();
    }

    @Test
    void aJoiningNodeSharesTheLoadOfItsZone() {
        List<NodeAddress> nodes = nodes(4);
        var zones = new NodeZones(Map.of(nodes.get(0), "a", nodes.get(1), "b", nodes.get(2), "c", nodes.get(3), "c"));

        ReplicaPlacement placement = settle(ReplicaPlacement.spread(nodes.subList(0, 3), 4, 3), nodes, 3, zones);

        assertThat(nodes.stream()
                        .map(node -> placement.members().stream()
                                .filter(members -> members.contains(node))
                                .count()))
                .containsExactly(4L, 4L, 2L, 2L);
    }
}
