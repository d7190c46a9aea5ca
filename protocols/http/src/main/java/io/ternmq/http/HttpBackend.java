package io.ternmq.http;

import io.ternmq.http.messaging.HttpMessaging;
import io.ternmq.http.messaging.NodeMessaging;
import io.ternmq.node.Node;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.limit.MemoryAccount;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The services that the HTTP server needs from the TernMQ instance.
 *
 * @param clock the wall clock, for message timestamps
 * @param time the instance's clock, used to resolve relative times
 * @param sessionSecret the key for session cookies, if all servers of the queue share one; otherwise null
 */
public record HttpBackend(
        HttpMessaging messaging,
        AdminEntry admin,
        Authenticator authentication,
        MemoryAccount memory,
        EpochClock clock,
        EpochClock time,
        @Nullable String sessionSecret) {

    public static HttpBackend of(Node node, Messaging messaging, AdminEntry admin) {
        return new HttpBackend(
                new NodeMessaging(messaging),
                admin,
                node.authentication(),
                node.memory(),
                node.clock(),
                node::timeMs,
                null);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "HttpBackend";
    }
}
