package io.ternmq.broker.admin;

import io.ternmq.shard.catalog.Catalog;

/** This node's view of the cluster's metadata shard. Thread-safe. */
public interface MetadataShardView {
    /** Returns the metadata shard's committed topics, groups and settings. The instance may change between calls. */
    Catalog catalog();

    /**
     * Returns the position, in bytes, up to which the metadata shard's log is committed on this node. A catalog
     * obtained after this call reflects at least this position.
     */
    long position();
}
