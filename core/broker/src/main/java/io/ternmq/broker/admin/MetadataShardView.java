package io.ternmq.broker.admin;

import io.ternmq.shard.catalog.Catalog;

/** This node's view of the cluster's metadata shard. Thread-safe. */
public interface MetadataShardView {
    /** Returns its committed topics, groups and settings. The instance may change between calls. */
    Catalog catalog();

    /**
     * Returns its locally committed log position in bytes. A catalog obtained afterwards reflects at least this
     * position.
     */
    long position();
}
