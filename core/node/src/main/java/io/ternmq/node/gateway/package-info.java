/**
 * Connections from a node's gateways to the shards' leaders, carried by shard requests. They reach a local and a remote
 * leader alike, and are encrypted and authenticated like all traffic between nodes.
 * <pre>
 *   gateway ── ShardDialer ── GatewayEnd ── GatewayRequest ──► TunnelAcceptor ── LeaderEnd ── adapter
 * </pre>
 * Each direction has one request in flight, which gives back-pressure. A leader change ends the tunnel.
 */
@NullMarked
package io.ternmq.node.gateway;

import org.jspecify.annotations.NullMarked;
