package io.ternmq.broker.send;

import io.ternmq.broker.core.PeerShard;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects an ordered send whose partition was chosen among another number of partitions than the topic has. Together
 * with the {@link Fences}, that puts all of a key's messages before a change into its old partition, and all later ones
 * into its new partition. Thread-safe.
 */
final class RouteCheck {

    private final Catalog catalog;
    private final boolean isReplicated;
    private final Supplier<List<PeerShard>> peers;

    /** @param peers the other shards, sorted by number */
    RouteCheck(Shard shard, Supplier<List<PeerShard>> peers) {
        this.catalog = shard.catalog();
        this.isReplicated = shard.isReplicated();
        this.peers = peers;
    }

    /** The state of a topic that a send was checked against. The shard's writer confirms that it is still current. */
    record Checked(Topic topic) {

        boolean admits(Command command, Decision decision) {
            Topic current = decision.state().topics().get(topic.name());
            if (current != null
                    && (current.config().writeQueues() != topic.config().writeQueues()
                            || current.fences().epoch() != topic.fences().epoch())) {
                command.reject(ErrorCode.STALE_ROUTE, changing(topic));
                return false;
            }
            return true;
        }
    }

    /**
     * Returns null if there is nothing to confirm.
     *
     * @param routeSize see {@link SendTarget#routeSize}
     * @throws RejectedException if the sender must look up the route again
     */
    @Nullable
    Checked check(Topic topic, int routeSize) {
        if (routeSize == 0 || !Names.isShardedTopic(topic.name())) {
            return null;
        }
        List<PeerShard> others = peers.get();
        Catalog metadata = others.isEmpty() || others.get(0).number() != 0
                ? catalog
                : others.get(0).catalog();
        Topic shared = metadata.topic(topic.name());
        if (shared == null) {
            return null;
        }
        int epoch = topic.fences().epoch();
        PartitionMap own = topic.map();
        PartitionMap map = own == null ? metadata.partitionMap(shared, others.size() + 1) : own;
        for (PeerShard peer : others) {
            // Until a shard has its fence, it accepts messages that would be delivered before this one.
            Topic copy = map.hasShard(peer.number()) ? peer.catalog().topic(topic.name()) : null;
            if (copy != null && copy.fences().epoch() < epoch) {
                throw new RejectedException(
                        ErrorCode.STALE_ROUTE, changing(topic) + ", and " + peer.brokerName() + " has not caught up");
            }
        }
        int queues = topic.config().writeQueues();
        int size = own == null ? map.shardCount() * queues : own.activeCount(queues);
        // The route of a topic that never changed is shorter if an operator has withdrawn a shard from it.
        if (routeSize > size || (routeSize < size && epoch > 0)) {
            throw new RejectedException(
                    ErrorCode.STALE_ROUTE,
                    "the sender's route of the topic '" + topic.name() + "' has " + routeSize
                            + " partitions, but the topic has " + size + "; look up the route again");
        }
        if (shared.fences().epoch() > epoch || isSpreading(metadata, shared)) {
            throw new RejectedException(ErrorCode.STALE_ROUTE, changing(topic));
        }
        return new Checked(topic);
    }

    /**
     * Returns whether this shard is new in a cluster that has taken over a server, whose topics get their fences only
     * with the shard count.
     */
    private boolean isSpreading(Catalog metadata, Topic shared) {
        return !metadata.equals(catalog)
                && metadata.shardCount() == 0
                && isReplicated
                && shared.partitioning().isUnified();
    }

    /** Returns what to confirm for a message that the server sends itself, to the queue of its key in this shard. */
    Checked current(Topic topic) {
        return new Checked(topic);
    }

    private static String changing(Topic topic) {
        return "the partition count of the topic '" + topic.name() + "' is changing";
    }
}
