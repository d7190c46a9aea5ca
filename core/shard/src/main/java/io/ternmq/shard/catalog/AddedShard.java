package io.ternmq.shard.catalog;

import java.util.Map;

/**
 * The shard that was last added to a running cluster. Every node that applies this record starts the shard. New topics
 * use it once the {@link ShardCount} includes it.
 *
 * @param number the shard's number
 * @param founders the addresses of the nodes that bootstrap the shard, by their Raft ids in the metadata shard. A node
 *     that has lost its disk has another id, so it cannot bootstrap the shard a second time.
 */
public record AddedShard(int number, Map<String, String> founders) {}
