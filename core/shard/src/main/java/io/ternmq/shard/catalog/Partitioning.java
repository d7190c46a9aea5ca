package io.ternmq.shard.catalog;

import io.ternmq.protocol.partition.PartitionMap;
import org.jspecify.annotations.Nullable;

/**
 * Where a topic's partitions and keys are. The metadata shard decides it, and the other shards store a copy.
 *
 * @param id the number of the topic's first queue in the metadata shard, which never reuses a queue number
 * @param map null if the topic has its configured queues in every shard: each shard creates it by itself, or no
 *     {@link ShardCount} was stored yet. Until an upgrade is finalized, only the metadata shard knows the id and the map.
 * @param isUnified whether keys are hashed over the route; see {@link Partitioner}
 * @param spreadsCompactedKeys whether the keys of a compacted topic select a shard like ordering keys. Otherwise they
 *     stay in the metadata shard until the topic gains shards, because a key that moves leaves its old message behind.
 */
public record Partitioning(int id, @Nullable PartitionMap map, boolean isUnified, boolean spreadsCompactedKeys) {
    public Partitioning withMap(@Nullable PartitionMap newMap) {
        boolean isExtended = newMap != null && newMap.shardCount() > newMap.initialShardCount();
        return new Partitioning(id, newMap, isUnified, spreadsCompactedKeys || (isUnified && isExtended));
    }

    public EncodedPartitioning encode() {
        return new EncodedPartitioning(id, map == null ? new int[0] : map.encode(), isUnified, spreadsCompactedKeys);
    }

    /** The form in records and in messages between nodes. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record EncodedPartitioning(int id, int[] map, boolean isUnified, boolean spreadsCompactedKeys) {
        public Partitioning decode() {
            return new Partitioning(
                    id, map.length == 0 ? null : PartitionMap.decode(map), isUnified, spreadsCompactedKeys);
        }
    }
}
