/**
 * The REST API of a multi-shard cluster. Any shard accepts a request, fans it out to the others over HTTP, and merges
 * their responses. Start at {@link io.ternmq.http.shards.ClusterApi}; {@link io.ternmq.http.shards.ClusterOperations}
 * lists the strategy for each operation.
 * <pre>
 *   transport       ShardClient, ShardRequest, ShardResponse, ShardToken (authentication)
 *   merged reads    Merged…, PagesByName, MergedMessagePages, ConcatenatedPages
 *   single shard    MessageLookup
 *   changes         BroadcastChange, ReplicatedChange (replicated from the metadata shard)
 *   messages        ShardSendRouter, SendBatches, RoundRobinReceiver
 * </pre>
 */
@NullMarked
package io.ternmq.http.shards;

import org.jspecify.annotations.NullMarked;
