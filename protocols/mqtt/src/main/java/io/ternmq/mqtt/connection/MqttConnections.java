package io.ternmq.mqtt.connection;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.session.MqttSessions;
import io.ternmq.mqtt.session.PublishService;
import io.ternmq.mqtt.session.SubscriptionService;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.limit.SharedLimit;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.pubsub.PubSub;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All MQTT connections and their shared state. Confined to the MQTT event loop. */
public final class MqttConnections {
    private static final Logger LOG = LoggerFactory.getLogger(MqttConnections.class);
    /**
     * Group memberships expire after a minute, but MQTT clients may be idle for longer, so the server renews the
     * memberships itself.
     */
    private static final int SWEEPS_PER_MEMBERSHIP_RENEWAL = 20;

    /**
     * The maximum number of subscribers that are listed as group members. The member list is shared by all groups, and
     * the cap leaves most of it to other groups' consumers.
     */
    private static final int LISTED_SUBSCRIBERS_MAX = 1_000;

    /** How many sockets beyond the connection limit are accepted, only to be rejected with a CONNACK. */
    private static final int SURPLUS_SOCKETS_MAX = 1_024;

    private final PubSub pubSub;
    private final MqttSessions sessions;
    private final PublishService publishService;
    private final SubscriptionService subscriptionService;
    private final MemoryAccount memory;
    private final Charge requests;
    private final RateLimitedLog warnings;
    private final Set<MqttConnection> open = new LinkedHashSet<>();
    private final Set<String> loweredSettings = new HashSet<>();
    private final MqttTraffic traffic = new MqttTraffic();
    private final SysTopics sys;
    private final Wills wills;
    private final ForbiddenPublishes forbidden;
    private final PasswordQueue<MqttConnection> passwords;
    private volatile MqttConnectionLimits limits;
    private final SharedLimit admitted;
    private final UnreadResponses.Settings readers;
    private boolean requestsWait;
    private int listedSubscribers;
    private boolean isFull;
    private int sweeps;

    public MqttConnections(PubSub pubSub, MqttConnectionLimits limits, MqttSessions sessions) {

        this.pubSub = pubSub;
        this.limits = limits;
        this.sessions = sessions;
        this.publishService = new PublishService(pubSub, sessions);
        this.subscriptionService = new SubscriptionService(sessions);
        this.memory = pubSub.memory();
        this.requests = memory.newCharge(MemoryUse.REQUESTS);
        this.warnings = new RateLimitedLog(LOG, pubSub::nowMs);
        this.passwords = new PasswordQueue<>(pubSub::offloadLogin);
        this.sys = new SysTopics(this, pubSub, traffic);
        this.wills = new Wills(this, pubSub);
        this.forbidden = new ForbiddenPublishes(pubSub::nowMs, sessions.fleet().dropsForbidden());
        pubSub.problems().watch(forbidden);
        wills.restore(limits.willGraceMs());
        this.admitted = new SharedLimit(memory.limits().get(LimitKind.CONNECTIONS), () -> limits().connectionsMax());
        admitted.measure("MQTT");
        this.readers = new UnreadResponses.Settings(memory, () -> limits().stalledMs());
        memory.limits()
                .get(LimitKind.MQTT_WILLS)
                .measure(() -> new Limit.Use(wills.storedBytes(), limits().willsBytesMax()));
    }

    UnreadResponses.Settings readers() {
        return readers;
    }

    PubSub pubSub() {
        return pubSub;
    }

    MqttConnectionLimits limits() {
        return limits;
    }

    /** Replaces the limits. Connections beyond a lower limit stay open. */
    public void setLimits(MqttConnectionLimits newLimits) {
        limits = newLimits;
    }

    public MqttSessions sessions() {
        return sessions;
    }

    PublishService publishing() {
        return publishService;
    }

    SubscriptionService subscribing() {
        return subscriptionService;
    }

    /**
     * Returns whether another subscriber may be listed as a group member. If so, the subscriber counts toward the
     * limit until {@link #unlistSubscriber} is called.
     */
    boolean listSubscriber() {
        boolean hasRoom = listedSubscribers < LISTED_SUBSCRIBERS_MAX;
        listedSubscribers += hasRoom ? 1 : 0;
        return hasRoom;
    }

    void unlistSubscriber() {
        listedSubscribers--;
    }

    MqttTraffic traffic() {
        return traffic;
    }

    SysTopics sys() {
        return sys;
    }

    /** Call when an administrator has ended the client's session. */
    public void sessionDeleted(String clientId) {
        wills.sessionDeleted(clientId);
    }

    PasswordQueue<MqttConnection> passwords() {
        return passwords;
    }

    ForbiddenPublishes forbidden() {
        return forbidden;
    }

    Wills wills() {
        return wills;
    }

    /**
     * Logs a rate-limited warning.
     *
     * @param category from a small fixed set
     * @param detail may quote a client's input
     */
    void warn(String category, String event, String detail) {
        warnings.warn(category, Packets.abbreviate(event) + ": " + Packets.abbreviate(detail));
    }

    /**
     * Logs, once per setting, that a client's requested value was lowered. Many clients ask for the maximum by default.
     */
    void reportLowered(String setting, String clientId, long requestedS, long grantedS) {
        if (loweredSettings.add(setting)) {
            LOG.info(
                    "The MQTT client '{}' asked for {} s and gets {} s (see {}); further cases are not logged",
                    Packets.abbreviate(clientId),
                    requestedS,
                    grantedS,
                    setting);
        }
    }

    /**
     * Counts a client toward the connection limit.
     *
     * @throws PacketRejection if the limit is reached
     */
    void admit(MqttConnection connection) {
        if (!admitted.tryAdd(Owner.of(connection.address()).party(), 1)) {
            throw new PacketRejection(ReasonCode.QUOTA_EXCEEDED, tooMany(admitted.used()));
        }
        connection.markAdmitted();
    }

    private String tooMany(long count) {
        return "connections: " + (count + 1) + " (expected: at most " + limits.connectionsMax()
                + "; see connection.count-max)";
    }

    /** Registers a new socket. Returns false if it must be closed at once, without waiting for its CONNECT. */
    boolean opened(MqttConnection connection) {
        traffic.sockets++;
        if (open.size()
                >= limits.connectionsMax() + SharedLimit.reserveOf(limits.connectionsMax()) + SURPLUS_SOCKETS_MAX) {
            connection.hit(LimitKind.CONNECTIONS);
            return false;
        }
        // A new connection may exceed the memory budget by a margin, so that the server can still reject the client
        // with a CONNACK.
        if (!connection.charge(0, true)) {
            memory.reportRejection(MemoryUse.CONNECTIONS, connection.name());
            return false;
        }
        return open.add(connection);
    }

    void closed(MqttConnection connection) {
        if (open.remove(connection)) {
            passwords.remove(connection);
            admitted.remove(Owner.of(connection.address()).party(), connection.isAdmitted() ? 1 : 0);
            traffic.clients -= connection.isAccepted() ? 1 : 0;
            sys.update(connection, List.of());
        }
    }

    /** Adjusts the memory of in-flight requests, and pauses or resumes publishers. */
    void requestBytesChanged(long bytes) {
        requests.add(bytes);
        if (isFull && requests.bytes() <= MqttConnectionLimits.ALL_PUBLISH_BYTES_MAX / 2) {
            isFull = false;
            pubSub.later(0, () -> List.copyOf(open).forEach(MqttConnection::resumeIfUnthrottled));
        } else if (requests.bytes() > MqttConnectionLimits.ALL_PUBLISH_BYTES_MAX) {
            isFull = true;
        }
    }

    /**
     * Returns whether the in-flight requests, together with a new request of the given size, use at most half of the
     * memory reserved for requests.
     */
    boolean hasFewRequests(long moreBytes) {
        return requests.bytes() + moreBytes <= memory.budget().reservedBytes(MemoryUse.REQUESTS) / 2;
    }

    void requestWaits() {
        requestsWait = true;
    }

    /** Returns whether publishers are paused, which lasts until in-flight requests drop to half the limit. */
    boolean isFull() {
        return isFull;
    }

    /** Closes timed-out and stalled connections and ends expired sessions. Call once per second. */
    public void sweep() {
        try {
            sweepAll();
        } catch (RuntimeException failure) { // An exception would silently cancel the periodic task.
            LOG.error("The periodic MQTT checks failed, and run again in a second", failure);
        }
    }

    private void sweepAll() {
        sweeps++;
        boolean renewsMembership = sweeps % SWEEPS_PER_MEMBERSHIP_RENEWAL == 0;
        // All stopped clients are relieved at once. Otherwise the rest would fill the memory again in the next moment.
        boolean isTight = sessions.memory().isTight();
        for (MqttConnection connection : List.copyOf(open)) {
            connection.sweep(renewsMembership, requestsWait);
            if (isTight) {
                connection.dropIfStopped();
            }
        }
        requestsWait = false;
        sessions.sweep();
        wills.sweep();
        publishService.sweep();
        sys.sweep();
    }

    /** Ends the service of clients without publishing wills. They stay stored, for clients that do not reconnect. */
    public void disconnectAll() {
        wills.close();
        List.copyOf(open).forEach(MqttConnection::close);
    }

    public void close() {
        pubSub.problems().unwatch(forbidden);
        disconnectAll();
        sys.close();
        sessions.close();
        pubSub.close();
    }

    public int count() {
        return open.size();
    }
}
