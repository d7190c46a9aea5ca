/**
 * Messaging and administration above the shards.
 * <pre>
 *   Caller + ShardRequest ──► ShardRouter ──► ShardHandle ──► LocalShard           a direct call
 *                                                        └──► rpc.RemoteLeader     one RPC to the leader's LocalShard
 * </pre>
 */
@NullMarked
package io.ternmq.node;

import org.jspecify.annotations.NullMarked;
