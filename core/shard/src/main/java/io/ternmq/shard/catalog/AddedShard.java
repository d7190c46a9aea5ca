package io.ternmq.shard.catalog;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.legacy.AddedShardText;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The shard that was last added to a running cluster. Every node that applies this record starts the shard. New topics
 * use it once the {@link ShardCount} includes it.
 *
 * @param number the shard's number
 * @param founders the addresses of the nodes that bootstrap the shard, by their Raft ids in the metadata shard. A node
 *     that has lost its disk has another id, so it cannot bootstrap the shard a second time.
 */
public record AddedShard(int number, Map<String, String> founders) {
    public static final StateKey<AddedShard> KEY = StateType.of(
                    StateKind.ADDED_SHARD, AddedShard.class, new AddedShardText())
            .key();

    /** Returns null if no shard was ever added. Call on the metadata shard's catalog. */
    public static @Nullable AddedShard of(Catalog catalog) {
        return catalog.table().get(KEY);
    }
}
