/**
 * Tunnels, which carry a client's bytes from the node that accepted its connection to a shard's leader. They consist
 * of shard requests, so they reach a local and a remote leader alike, and are encrypted and authenticated like all
 * traffic between nodes.
 * <pre>
 *   remoting, gRPC ── ShardDialer ── GatewayEnd ── GatewayRequest ─┬─► Tunnels ── LeaderEnd ── adapter
 *   MQTT over WebSocket ──────────── Tunnel ────── TunnelRequest ──┘
 * </pre>
 * Each direction has one request in flight, which gives back-pressure. A leader change ends the tunnel.
 */
@NullMarked
package io.ternmq.node.gateway;

import org.jspecify.annotations.NullMarked;
