/**
 * The inter-node RPC: one stream from each node to each shard's leader.
 * <pre>
 *   RemoteLeader ── Call ──────────────────────────────► RpcSession ──► LocalShard
 *                ◄─ Result | Rejected | Unknown ────────
 *                ── Confirm | Cancel ──────────────────►   releases a result that never reached its caller
 *                ◄─ Ping ──────────────────────────────►   three silent seconds end the stream
 * </pre>
 */
@NullMarked
package io.ternmq.node.rpc;

import org.jspecify.annotations.NullMarked;
