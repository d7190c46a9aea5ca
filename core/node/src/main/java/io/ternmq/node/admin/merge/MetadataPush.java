package io.ternmq.node.admin.merge;

import io.ternmq.node.ShardHandle;
import java.util.List;

/**
 * Carries the metadata shard's changes to the other shards now. They would get the same changes later from their own
 * replicas of the metadata shard.
 */
public interface MetadataPush {
    /**
     * Blocks until every shard has applied the unfinished deletions, and their names can be used again.
     *
     * @throws io.ternmq.admin.AdminException if a shard cannot be reached; it applies the deletions when it is back
     */
    void deletions();

    /** Offers the shards the current topics and groups of these names. The caller checks which of them have applied them. */
    void definitions(List<String> names, List<ShardHandle> shards);
}
