package io.ternmq.http.messaging;

import io.netty.channel.Channel;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.Sending;
import io.ternmq.http.call.Callers;
import io.ternmq.http.call.HttpMemory;
import io.ternmq.http.guard.Guard;
import io.ternmq.http.guard.Visitors;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of the send fast path. Simple sends are most of a busy server's HTTP traffic, and cost a third as
 * much without Vert.x. Thread-safe.
 */
public final class PlainSends {
    private final Sending sending;
    private final Guard guard;
    private final Visitors visitors;
    private final Callers callers;
    private final EpochClock clock;
    private final SendRouter router;
    private final HttpMemory memory;

    /**
     * @param clock supplies the creation time of messages
     * @param router chooses the shard
     * @param memory charged for bodies that arrive in parts
     */
    public PlainSends(
            Sending sending,
            Guard guard,
            Visitors visitors,
            Callers callers,
            EpochClock clock,
            SendRouter router,
            HttpMemory memory) {
        this.sending = sending;
        this.guard = guard;
        this.visitors = visitors;
        this.callers = callers;
        this.clock = clock;
        this.router = router;
        this.memory = memory;
    }

    HttpMemory memory() {
        return memory;
    }

    Sending sending() {
        return sending;
    }

    /** Returns the sender; null if the request must take the regular path, which reports any rejection. */
    @Nullable
    Principal who(Client client, PlainHeaders headers) {
        if (!guard.admits(headers.host())) {
            return null;
        }
        try {
            Principal who = visitors.program(client.address(), headers.authorization());
            return who.isKnown() ? who : null;
        } catch (RefusedException wrongToken) {
            return null;
        }
    }

    SendRouter router() {
        return router;
    }

    Client client(Channel connection, Supplier<Principal> who) {
        return callers.of(connection, who);
    }

    long timeMs() {
        return clock.time();
    }
}
