/**
 * A node's ports that serve clients for shards that any node may lead: the external address, and the ports for reads
 * from followers. Requests pass through tunnels unchanged, so the leaders check their signatures and decide them.
 * Start at {@link io.ternmq.remoting.gateway.RemotingGateway}.
 */
@NullMarked
package io.ternmq.remoting.gateway;

import org.jspecify.annotations.NullMarked;
