package io.ternmq.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What operators do with all shards of a cluster, through any of its nodes. One thread. */
public final class ShardsControl implements AutoCloseable {
    private final List<ClusterControl> shards = new ArrayList<>();

    private ShardsControl() {}

    /**
     * Asks a node for the others.
     *
     * @param node where it answers for the first shard
     * @param identity one that the nodes know; null where they do not encrypt
     * @throws IOException when it does not answer, or belongs to no cluster
     */
    public static ShardsControl connect(Address node, @Nullable NodeIdentity identity) throws IOException {
        var control = new ShardsControl();
        boolean isConnected = false;
        try {
            ClusterControl first = ClusterControl.connect(node, identity);
            control.shards.add(first);
            int count = first.layout().shards();
            for (int number = 1; number < count; number++) {
                control.shards.add(ClusterControl.connect(ShardPlace.address(node, number), identity));
            }
            isConnected = true;
            return control;
        } finally {
            if (!isConnected) {
                control.close();
            }
        }
    }

    /** @return by number; one as a rule */
    public List<ClusterControl> shards() {
        return List.copyOf(shards);
    }

    /** @return whether both reach the same nodes, and not those of two clusters */
    public boolean isSameCluster(ShardsControl other) {
        return shards.get(0).isSameShard(other.shards.get(0));
    }

    /**
     * Tells whether a node has finished joining. Where shards are on some nodes only, it gets its replicas later.
     *
     * @param node its address for the first shard
     */
    public boolean hasJoined(Address node) throws IOException {
        return shards.get(0).layout().isSpread()
                || IntStream.range(0, shards.size())
                        .allMatch(number -> shards.get(number).isNode(ShardPlace.address(node, number)));
    }

    /**
     * Lets a node lead one of the shards.
     *
     * @param to where the node answers for that shard
     * @throws IOException as {@link ClusterControl#transfer}
     */
    public void transfer(Address to) throws IOException {
        for (ClusterControl shard : shards) {
            if (shard.isNode(to)) {
                shard.transfer(to);
                return;
            }
        }
        shards.get(0).transfer(to); // which says who there is
    }

    /**
     * Takes a node out of the cluster.
     *
     * @param node where it answers for the first shard
     * @throws IOException as {@link ClusterControl#remove}; it may have left some shards by then. Also where the node answers in a cluster whose
     *     shards move by themselves: it would get some again
     */
    public void remove(Address node) throws IOException {
        if (shards.get(0).layout().isSpread() && isAnswering(node)) {
            throw new IOException(node + " answers (expected: a node that was stopped, whose shards other nodes get)");
        }
        boolean isKnown = false;
        for (int number = 0; number < shards.size(); number++) {
            Address there = ShardPlace.address(node, number);
            if (shards.get(number).isNode(there)) {
                shards.get(number).remove(there);
                isKnown = true;
            }
        }
        if (!isKnown) {
            shards.get(0).remove(node); // which says who there is
        }
    }

    private boolean isAnswering(Address node) {
        for (int number = 0; number < shards.size(); number++) {
            Address there = ShardPlace.address(node, number);
            if (shards.get(number).nodes().stream()
                    .anyMatch(
                            view -> view.address().equals(there) && !view.role().equals(ClusterControl.SILENT))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        for (ClusterControl shard : shards) {
            shard.close();
        }
    }
}
