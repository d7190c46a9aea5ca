package io.ternmq.broker.member;

import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.TopicSubscription;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The filters of each member of one group, which differ during a rolling deployment. Heartbeats declare the filters, and
 * lease requests show each member's canary lane. Thread-safe.
 */
public final class GroupFilters {

    /** The most different filters of one topic against which a message is tested. */
    private static final int FILTERS_MAX = 64;

    private final IdentityHashMap<Connection, Subscriber> subscribers = new IdentityHashMap<>(2);
    private final Map<Map<String, String>, Subscriptions> byExpressions = new HashMap<>();
    private @Nullable Snapshot snapshot;
    private long heldBytes;

    /** Shared by the members that subscribe alike. */
    private static final class Subscriptions {
        final Map<String, TopicSubscription> byTopic = new HashMap<>();
        final Map<String, String> expressions = new HashMap<>();
        int users;
    }

    /** One connection's membership, from its joining until it leaves. */
    public static final class Subscriber {
        private final Map<String, String> laneByTopic = new HashMap<>();
        private volatile Subscriptions subscriptions = new Subscriptions();
        private volatile boolean hasLeft;
        private boolean leases;

        public boolean hasLeft() {
            return hasLeft;
        }

        public @Nullable String expression(String topic) {
            return subscriptions.expressions.get(topic);
        }
    }

    /** The different filters of the members that lease messages. Supplies whether it is still current. */
    public static final class Snapshot implements BooleanSupplier {
        private final Map<List<String>, Map<String, TopicSubscription>> byTopicAndLane = new HashMap<>();
        private volatile boolean isCurrent = true;

        public Collection<TopicSubscription> of(String topic, String lane) {
            return byTopicAndLane.getOrDefault(List.of(topic, lane), Map.of()).values();
        }

        @Override
        public boolean getAsBoolean() {
            return isCurrent;
        }
    }

    /** Returns whether a known member has changed its subscriptions. */
    synchronized boolean subscribe(Connection connection, ConsumerJoin join) {
        var wanted = new Subscriptions();
        for (TopicSubscription each : join.subscriptions()) {
            if (each.problem() == null) {
                wanted.byTopic.put(each.topic(), each);
                wanted.expressions.put(each.topic(), each.expression());
            }
        }
        boolean isKnown = subscribers.containsKey(connection);
        Subscriber subscriber = subscribers.computeIfAbsent(connection, absent -> new Subscriber());
        if (!wanted.expressions.equals(subscriber.subscriptions.expressions)) {
            release(subscriber);
            Subscriptions shared = byExpressions.computeIfAbsent(wanted.expressions, absent -> wanted);
            heldBytes += shared.users++ == 0 ? MemberMemory.of(shared.byTopic.values()) : 0;
            subscriber.subscriptions = shared;
            subscriber.leases = join.kind().fetch() == ConsumerKind.Fetch.LEASE;
            subscriber.laneByTopic.clear();
            return isKnown;
        }
        return false;
    }

    synchronized void remove(Connection connection) {
        Subscriber subscriber = subscribers.remove(connection);
        if (subscriber != null) {
            subscriber.hasLeft = true;
            release(subscriber);
        }
        outdate();
    }

    private void release(Subscriber subscriber) {
        Subscriptions old = subscriber.subscriptions;
        if (--old.users == 0) {
            byExpressions.remove(old.expressions);
            heldBytes -= MemberMemory.of(old.byTopic.values());
        }
        outdate();
    }

    private void outdate() {
        if (snapshot != null) {
            snapshot.isCurrent = false;
            snapshot = null;
        }
    }

    /** Returns the subscriptions of a member; the same object for all that subscribe alike. */
    synchronized @Nullable Map<String, TopicSubscription> of(Connection connection) {
        Subscriber subscriber = subscribers.get(connection);
        return subscriber == null ? null : subscriber.subscriptions.byTopic;
    }

    synchronized long heldBytes() {
        return heldBytes;
    }

    /** Records the lane in which a connection leases. Returns null if it is not a member. */
    public synchronized @Nullable Subscriber onRequest(
            Connection connection, TopicSubscription requested, String lane) {
        Subscriber subscriber = subscribers.get(connection);
        TopicSubscription declared =
                subscriber == null ? null : subscriber.subscriptions.byTopic.get(requested.topic());
        if (subscriber != null && declared != null) {
            // A connection that leases both in a lane and outside declares only one of its filters.
            String known = subscriber.laneByTopic.get(declared.topic());
            if (lane.isEmpty()
                    ? !lane.equals(known) && declared.expression().equals(requested.expression())
                    : known == null) {
                subscriber.laneByTopic.put(declared.topic(), lane);
                outdate();
            }
        }
        return subscriber;
    }

    public synchronized Snapshot snapshot() {
        if (snapshot != null) {
            return snapshot;
        }
        var created = new Snapshot();
        for (Subscriber subscriber : subscribers.values()) {
            subscriber.subscriptions.byTopic.forEach((topic, filter) -> {
                if (subscriber.leases || subscriber.laneByTopic.containsKey(topic)) {
                    Map<String, TopicSubscription> filters = created.byTopicAndLane.computeIfAbsent(
                            List.of(topic, subscriber.laneByTopic.getOrDefault(topic, "")), absent -> new HashMap<>());
                    if (filters.size() < FILTERS_MAX) {
                        filters.put(filter.expression(), filter);
                    }
                }
            });
        }
        snapshot = created;
        return created;
    }
}
