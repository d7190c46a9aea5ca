package io.ternmq.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.log.TurnedClock;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderBalanceTest {
    private static final long KEPT_UP_MS = 30_000;
    private static final NodeAddress A = new NodeAddress("10.0.0.1", 10_911);
    private static final NodeAddress B = new NodeAddress("10.0.0.2", 10_911);
    private static final NodeAddress C = new NodeAddress("10.0.0.3", 10_911);

    private final TurnedClock clock = new TurnedClock(1_000_000);

    @Test
    void eachNodeShouldLeadAsManyShardsAsTheOthers() {
        assertThat(leadCounts(6, A, B, C)).isEqualTo(Map.of(A, 2, B, 2, C, 2));
        assertThat(leadCounts(4, A, B, C).values()).containsExactlyInAnyOrder(2, 1, 1);
    }

    @Test
    void theShardsOfANodeThatIsAwayAreSpreadOverTheOthers() {
        Map<NodeAddress, Integer> counts = new HashMap<>();
        for (int number = 0; number < 6; number++) {
            List<NodeAddress> order = new ShardSpec(number, layout(6), KEPT_UP_MS).preferredLeaders(List.of(C, A, B));
            NodeAddress first = order.get(0).equals(A) ? order.get(1) : order.get(0);
            counts.merge(first, 1, Integer::sum);
        }
        assertThat(counts).isEqualTo(Map.of(B, 3, C, 3));
    }

    @Test
    void theNodeThatShouldLeadIsGivenTheLeadOnceItHasKeptUpForAWhile() {
        LeaderBalance balance = new LeaderBalance(
                new ShardSpec(1, layout(3), KEPT_UP_MS), () -> false, () -> ReplicaPlacement.UNKNOWN, A, 1_000, clock);
        assertThat(balance.successor(followers(0, 0))).isNull();
        clock.advance(KEPT_UP_MS - 1);
        assertThat(balance.successor(followers(0, 0))).isNull();
        clock.advance(1);
        assertThat(balance.successor(followers(0, 0))).isEqualTo(B);
    }

    @Test
    void aNodeThatFallsBehindBeginsAnew() {
        LeaderBalance balance = new LeaderBalance(
                new ShardSpec(1, layout(3), KEPT_UP_MS), () -> false, () -> ReplicaPlacement.UNKNOWN, A, 1_000, clock);
        assertThat(balance.successor(followers(0, 0))).isNull();
        clock.advance(KEPT_UP_MS);
        assertThat(balance.successor(followers(10_000, 0))).isNull();
        assertThat(balance.successor(followers(0, 0))).isNull();
        clock.advance(KEPT_UP_MS);
        assertThat(balance.successor(followers(0, 0))).isEqualTo(B);
    }

    @Test
    void thePreferredLeaderKeepsLeadership() {
        LeaderBalance balance = new LeaderBalance(
                new ShardSpec(0, layout(3), KEPT_UP_MS), () -> false, () -> ReplicaPlacement.UNKNOWN, A, 1_000, clock);
        assertThat(balance.successor(followers(0, 0))).isNull();
        clock.advance(2 * KEPT_UP_MS);
        assertThat(balance.successor(followers(0, 0))).isNull();
    }

    private static ClusterLayout layout(int shards) {
        return new ClusterLayout(shards, ClusterLayout.EVERY_NODE);
    }

    private static List<FollowerView> followers(long behindOfB, long silentMsOfB) {
        return List.of(new FollowerView(C, 0, 0, 0), new FollowerView(B, behindOfB, 0, silentMsOfB));
    }

    private static Map<NodeAddress, Integer> leadCounts(int shards, NodeAddress... nodes) {
        Map<NodeAddress, Integer> counts = new HashMap<>();
        IntStream.range(0, shards)
                .mapToObj(number -> new ShardSpec(number, layout(shards), KEPT_UP_MS)
                        .preferredLeaders(Arrays.asList(nodes))
                        .get(0))
                .forEach(leader -> counts.merge(leader, 1, Integer::sum));
        return counts;
    }
}
