package io.ternmq.http.messaging;

import io.netty.channel.Channel;
import io.ternmq.http.auth.CrossSiteFilter;
import io.ternmq.http.auth.HttpAuthenticator;
import io.ternmq.http.call.HttpCallers;
import io.ternmq.http.call.HttpMemory;
import io.ternmq.node.Caller;
import io.ternmq.node.messaging.DirectSender;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.Profile;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of the send fast path, which handles simple sends without Vert.x. Simple sends are most of a busy
 * server's HTTP traffic, and bypassing Vert.x cuts their cost to a third. Thread-safe.
 */
public final class FastPathContext {
    private final Messaging messaging;
    private final CrossSiteFilter crossSiteFilter;
    private final HttpAuthenticator authenticator;
    private final HttpCallers callers;
    private final EpochClock clock;
    private final ShardNames shards;
    private final HttpMemory memory;

    /**
     * @param clock supplies the creation time of messages
     * @param memory charged for bodies that arrive in parts
     */
    public FastPathContext(
            Messaging messaging,
            CrossSiteFilter crossSiteFilter,
            HttpAuthenticator authenticator,
            HttpCallers callers,
            EpochClock clock,
            HttpMemory memory) {
        this.messaging = messaging;
        this.crossSiteFilter = crossSiteFilter;
        this.authenticator = authenticator;
        this.callers = callers;
        this.clock = clock;
        this.shards = new ShardNames(new NodeMessaging(messaging));
        this.memory = memory;
    }

    HttpMemory memory() {
        return memory;
    }

    DirectSender sender(Caller client) {
        return messaging.directSender(client, Profile.HTTP);
    }

    /**
     * Returns the principal of the client that sends. Returns null if the request must take the regular path, which
     * reports any rejection, and counts the request as a connection.
     */
    @Nullable
    Principal authenticate(Caller client, FastPathHeaders headers) {
        if (!crossSiteFilter.allowsHost(headers.host())
                || messaging.node().siteGate().isClosed()) {
            return null;
        }
        try {
            Principal principal = authenticator.authenticateBearer(client.address(), headers.authorization());
            return principal.isAuthenticated() && !authenticator.quotas().limitsConnections(principal)
                    ? principal
                    : null;
        } catch (RejectedException wrongToken) {
            return null;
        }
    }

    ShardNames shards() {
        return shards;
    }

    Caller client(Channel connection, Supplier<Principal> principal) {
        return callers.of(connection, principal);
    }

    long timeMs() {
        return clock.time();
    }
}
