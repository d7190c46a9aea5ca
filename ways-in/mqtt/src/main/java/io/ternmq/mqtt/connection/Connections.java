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

/** All connections with what they share. In MQTT's event loop. */
public final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    /** Members that are silent for a minute are taken to have gone, and MQTT's clients may be silent for longer. */
    private static final int SWEEPS_PER_PRESENCE = 20;

    /** So many are listed as members, which leaves most of that list to the consumers of other groups. */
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

    /** @param sessions of the clients */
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

    /** @return whether one more subscriber may be listed as a member; it then counts until {@link #unlistSubscriber} */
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

    /** @return false when there are too many */
    boolean opened(ClientConnection connection) {
        if (open.size() >= limits.connectionsMax()) {
            complaints.warn(
                    "too many connections",
                    "Refused an MQTT client: there are " + open.size() + " (expected: at most "
                            + limits.connectionsMax() + ")");
            return false;
        }
        // The headroom lets it stay long enough to be told in a CONNACK that the budget is used up.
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

    /** Requests began, or were answered. */
    void requestBytesChanged(long bytes) {
        requests.add(bytes);
        if (isFull && requests.bytes() <= limits.allPublishBytesMax() / 2) {
            isFull = false;
            access.own().later(0, () -> List.copyOf(open).forEach(ClientConnection::readAgain));
        } else if (requests.bytes() > limits.allPublishBytesMax()) {
            isFull = true;
        }
    }

    /** @return whether the requests in progress, with one more of that size, take at most half of their reserve */
    boolean hasFewRequests(long moreBytes) {
        return requests.bytes() + moreBytes <= memory.budget().reservedBytes(MemoryUse.REQUESTS) / 2;
    }

    /** A packet has to wait for memory. */
    void requestWaits() {
        requestsWait = true;
    }

    /** @return whether who sends is not read for a while, until half of what came is stored */
    boolean isFull() {
        return isFull;
    }

    /** Looks for clients that are silent or do not read, and for sessions whose time is over. To be called each second. */
    public void sweep() {
        sweeps++;
        boolean isPresence = sweeps % SWEEPS_PER_PRESENCE == 0;
        for (ClientConnection connection : List.copyOf(open)) {
            connection.sweep(isPresence, requestsWait);
        }
        requestsWait = false;
        sessions.sweep();
    }

    /** The server stops. Clients connect again at once, so nobody is told that they have gone. */
    public void close() {
        for (ClientConnection connection : List.copyOf(open)) {
            connection.goesInPeace();
            connection.close();
        }
        sessions.close();
        access.remote().close();
    }

    /** @return how many clients are connected */
    public int count() {
        return open.size();
    }
}
