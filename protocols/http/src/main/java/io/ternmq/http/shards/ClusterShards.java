package io.ternmq.http.shards;

import java.util.List;
import java.util.function.Supplier;

/**
 * The shards of this server's cluster.
 *
 * @param number the local shard's number
 * @param all all shards, indexed by number
 */
public record ClusterShards(int number, Supplier<List<ShardAddress>> all) {
    /** For a standalone server. */
    public static final ClusterShards NONE = new ClusterShards(0, List::of);

    boolean isMetadataShard() {
        return number == 0;
    }
}
