/**
 * The ports on which a node serves clients, whichever node leads a shard: the external address, and the ports for reads
 * from followers. Requests pass through tunnels unchanged, so the leaders verify their signatures and process them.
 * Start at {@link io.ternmq.remoting.gateway.RemotingGateway}.
 */
@NullMarked
package io.ternmq.remoting.gateway;

import org.jspecify.annotations.NullMarked;
