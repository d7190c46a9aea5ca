package io.ternmq.client.lease;

import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.Connections;
import io.ternmq.engine.MemberOptions;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The dependencies shared by all lease operations of one member.
 *
 * @param connections also schedules timers
 * @param timeoutMs the request timeout
 */
public record PopContext(
        MemberOptions member,
        RouteCache routes,
        Connections connections,
        KnownServers servers,
        EpochClock clock,
        NanoClock nanoClock,
        long timeoutMs) {

    String group() {
        return member.group();
    }
}
