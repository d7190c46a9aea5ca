package io.ternmq.broker.admin;

import io.ternmq.shard.catalog.Catalog;

/** This node's view of the cluster's metadata shard. Thread-safe. */
public interface MetadataShardView {
    /** Returns the metadata shard's committed topics, groups and settings. The instance may change between calls. */
    Catalog catalog();
}
