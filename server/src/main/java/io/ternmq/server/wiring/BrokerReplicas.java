package io.ternmq.server.wiring;

import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.control.LeaderView;
import io.ternmq.cluster.control.ReplicaMove;
import io.ternmq.node.discovery.ListenerDirectory.Move;
import io.ternmq.node.discovery.ListenerDirectory.Quorum;
import io.ternmq.node.discovery.ListenerDirectory.ReplicaProgress;
import io.ternmq.node.discovery.ListenerDirectory.ShardReplicas;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a shard's replicas by the ids of their Kafka brokers. */
public final class BrokerReplicas {
    private BrokerReplicas() {}

    /** @param node null if the shard has not started here */
    public static ShardReplicas of(int shard, @Nullable ClusterNode node) {
        if (node == null) {
            return new ShardReplicas(shard, List.of(), List.of(), null);
        }
        LeaderView view = shard == 0 ? node.leaderView() : null;
        return new ShardReplicas(
                shard, ids(node.members()), ids(node.inSyncMembers()), view == null ? null : quorum(view));
    }

    private static Quorum quorum(LeaderView view) {
        int leader = KafkaListener.brokerId(view.leader());
        Stream<ReplicaProgress> followers = view.followers().stream()
                .map(each -> new ReplicaProgress(
                        KafkaListener.brokerId(each.address()),
                        Math.max(0, view.end() - each.behind()),
                        each.silentMs(),
                        each.behind() == 0 ? 0 : each.behindMs()));
        ReplicaMove move = view.move();
        return new Quorum(
                leader,
                view.term(),
                view.committed(),
                Stream.concat(Stream.of(new ReplicaProgress(leader, view.end(), 0, 0)), followers)
                        .toList(),
                move == null ? null : new Move(move.shard(), ids(move.added()), ids(move.removed())));
    }

    private static List<Integer> ids(List<NodeAddress> nodes) {
        return nodes.stream().map(KafkaListener::brokerId).sorted().toList();
    }
}
