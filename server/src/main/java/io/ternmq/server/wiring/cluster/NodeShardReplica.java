package io.ternmq.server.wiring.cluster;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Read access to this node's replica of a shard, usable even before that shard has started.
 *
 * @param all the shards that this node has started, indexed by shard number
 */
record NodeShardReplica(int number, List<NodeShard> all) implements PeerShardReader {
    /** Returns the replicas of all shards except {@code own}. */
    static List<PeerShardReader> ofOthers(int own, int count, List<NodeShard> all) {
        return IntStream.range(0, count)
                .filter(number -> number != own)
                .<PeerShardReader>mapToObj(number -> new NodeShardReplica(number, all))
                .toList();
    }

    private @Nullable ClusterNode node() {
        return number < all.size() ? all.get(number).node() : null;
    }

    @Override
    public boolean isRemote() {
        ClusterNode node = node();
        return node != null && node.isRemote();
    }

    @Override
    public long position() {
        ClusterNode node = node();
        return node == null ? NOT_OPEN : node.readableTo();
    }

    @Override
    public TailCursor read(LogTail tail, TailCursor from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        ClusterNode node = node();
        return node == null ? TailCursor.at(NOT_OPEN) : node.read(tail, from, consumer, scratch);
    }

    @Override
    public boolean find(long[] positions, FoundRecord found, ReadScratch scratch) {
        ClusterNode node = node();
        return node != null && node.find(positions, found, scratch);
    }
}
