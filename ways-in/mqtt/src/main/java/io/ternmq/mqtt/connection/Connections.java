package io.ternmq.mqtt.connection;

import io.ternmq.broker.access.RateLimitedLog;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.session.Publishing;
import io.ternmq.mqtt.session.Sessions;
import io.ternmq.mqtt.session.Subscribing;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All MQTT connections and their shared state. Confined to the MQTT event loop. */
public final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    /** Memberships expire after a minute, but MQTT clients may be idle for longer, so the server renews them. */
    private static final int SWEEPS_PER_PRESENCE = 20;

    /** Caps the subscribers listed as group members, to leave most of that list to other groups' consumers. */
    private static final int LISTED_SUBSCRIBERS_MAX = 1_000;

    private final Access access;
    private final ConnectionLimits limits;
    private final Logins logins;
    private final Sessions sessions;
    private final Publishing publishing;
    private final Subscribing subscribing;
    private final MemoryAccount memory;
    private final Charge requests;
    private final RateLimitedLog complaints;
    private final Set<ClientConnection> open = new LinkedHashSet<>();
    private boolean requestsWait;
    private int listedSubscribers;
    private boolean isFull;
    private int sweeps;

    public Connections(Access access, ConnectionLimits limits, Logins logins, Sessions sessions) {
        this.access = access;
        this.limits = limits;
        this.logins = logins;
        this.sessions = sessions;
        this.publishing = new Publishing(access, sessions);
        this.subscribing = new Subscribing(sessions);
        this.memory = access.broker().memory();
        this.requests = memory.newCharge(MemoryUse.REQUESTS);
        this.complaints = new RateLimitedLog(LOG, access::nowMs);
    }

    Access access() {
        return access;
    }

    ConnectionLimits limits() {
        return limits;
    }

    Logins logins() {
        return logins;
    }

    Sessions sessions() {
        return sessions;
    }

    Publishing publishing() {
        return publishing;
    }

    Subscribing subscribing() {
        return subscribing;
    }

    /**
     * Returns whether another subscriber may be listed as a member. If so, it counts until {@link #unlistSubscriber}.
     */
    boolean listSubscriber() {
        boolean hasRoom = listedSubscribers < LISTED_SUBSCRIBERS_MAX;
        listedSubscribers += hasRoom ? 1 : 0;
        return hasRoom;
    }

    void unlistSubscriber() {
        listedSubscribers--;
    }

    RateLimitedLog complaints() {
        return complaints;
    }

    /** Registers a connection. Returns false if the connection or memory limit is reached. */
    boolean opened(ClientConnection connection) {
        if (open.size() >= limits.connectionsMax()) {
            complaints.warn(
                    "too many connections",
                    "Rejected an MQTT client, open connections: " + open.size() + " (expected: at most "
                            + limits.connectionsMax() + ")");
            return false;
        }
        // The headroom keeps the connection open long enough to report the exhausted budget in a CONNACK.
        if (!memory.hasHeadroom(MemoryUse.CONNECTIONS, ClientConnection.HEAP_BYTES)) {
            String unused = memory.reportRejection(MemoryUse.CONNECTIONS);
            return false;
        }
        connection.charge();
        return open.add(connection);
    }

    void closed(ClientConnection connection) {
        open.remove(connection);
    }

    /** Adjusts the memory of in-flight requests, and pauses or resumes publishers. */
    void requestBytesChanged(long bytes) {
        requests.add(bytes);
        if (isFull && requests.bytes() <= limits.allPublishBytesMax() / 2) {
            isFull = false;
            access.own().later(0, () -> List.copyOf(open).forEach(ClientConnection::readAgain));
        } else if (requests.bytes() > limits.allPublishBytesMax()) {
            isFull = true;
        }
    }

    /** Returns whether the in-flight requests plus one of this size use at most half of their reserved memory. */
    boolean hasFewRequests(long moreBytes) {
        return requests.bytes() + moreBytes <= memory.budget().reservedBytes(MemoryUse.REQUESTS) / 2;
    }

    /** Records that a packet is waiting for memory. */
    void requestWaits() {
        requestsWait = true;
    }

    /** Returns whether publishers are paused, which lasts until in-flight requests drop to half the limit. */
    boolean isFull() {
        return isFull;
    }

    /** Closes timed-out and stalled connections and ends expired sessions. Call once per second. */
    public void sweep() {
        sweeps++;
        boolean isPresence = sweeps % SWEEPS_PER_PRESENCE == 0;
        for (ClientConnection connection : List.copyOf(open)) {
            connection.sweep(isPresence, requestsWait);
        }
        requestsWait = false;
        sessions.sweep();
    }

    /** Shuts down without publishing Will Messages, because clients reconnect immediately. */
    public void close() {
        for (ClientConnection connection : List.copyOf(open)) {
            connection.goesInPeace();
            connection.close();
        }
        sessions.close();
        access.remote().close();
    }

    public int count() {
        return open.size();
    }
}
