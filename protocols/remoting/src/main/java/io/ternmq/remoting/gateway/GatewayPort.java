package io.ternmq.remoting.gateway;

import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.remoting.connection.AdmissionControl;

/**
 * The state shared by the connections of one gateway port.
 *
 * @param externalAddress the HOST:PORT at which clients reach this port; empty if the port serves follower reads
 */
record GatewayPort(
        ShardDialer dialer,
        AdmissionControl admission,
        RateLimitedLog warnings,
        RequestRouter router,
        ResponseConverter converter,
        String externalAddress) {}
