/**
 * Gateway ports, on which a node serves clients even if it is not the leader: the external address, and the ports for
 * follower reads. Requests pass through tunnels unchanged, so the leaders verify their signatures and process them.
 * Start at {@link io.ternmq.remoting.gateway.RemotingGateway}.
 */
@NullMarked
package io.ternmq.remoting.gateway;

import org.jspecify.annotations.NullMarked;
