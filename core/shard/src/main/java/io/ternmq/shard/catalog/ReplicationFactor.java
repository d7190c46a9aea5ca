package io.ternmq.shard.catalog;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;

/** The replication factor in the metadata shard. Once stored, it overrides the one of the cluster's bootstrap. */
public final class ReplicationFactor {
    public static final int NOT_STORED = 0;

    public static final StateKey<Integer> KEY =
            StateType.of(StateKind.REPLICATION_FACTOR, Integer.class).key();

    private ReplicationFactor() {}

    /** Call on the metadata shard's catalog. */
    public static int of(Catalog catalog) {
        return catalog.table().getOrDefault(KEY, NOT_STORED);
    }
}
