package io.ternmq.broker.member;

import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.naming.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A consumer group with at least one member. Guarded by the lock of Membership. */
final class ConsumerGroup {
    private final String name;
    private final MemberTable members = new MemberTable();
    private final IdentityHashMap<Connection, ConsumerKind> kinds = new IdentityHashMap<>(2);
    private final Map<String, TopicSubscription> subscriptions = new TreeMap<>();
    private final GroupFilters filters = new GroupFilters();
    private ConsumerKind kind;
    private long heldBytes;
    private int fingerprint;
    private boolean notifyMembers = true;

    ConsumerGroup(String name, ConsumerKind kind) {
        this.name = name;
        this.kind = kind;
    }

    MemberTable members() {
        return members;
    }

    GroupFilters filters() {
        return filters;
    }

    boolean notifyMembers() {
        return notifyMembers;
    }

    /** Records a member's consumer type. The latest heartbeat also determines the type of the group. */
    void updateKind(Connection member, ConsumerKind newKind, boolean newNotifyMembers) {
        kind = newKind;
        kinds.put(member, newKind);
        notifyMembers = newNotifyMembers;
    }

    /** Returns the consumer type of the connection's member; null if it is not a member. */
    @Nullable
    ConsumerKind kindOf(Connection member) {
        return kinds.get(member);
    }

    @Nullable
    Member remove(Connection member) {
        kinds.remove(member);
        filters.remove(member);
        return members.remove(member);
    }

    @Nullable
    TopicSubscription subscription(String topic) {
        return subscriptions.get(topic);
    }

    /** Returns the subscribed topics, except those of retries and dead letters. */
    List<String> ordinaryTopics() {
        return subscriptions.keySet().stream()
                .filter(topic -> !Names.isGroupTopic(topic))
                .toList();
    }

    /** Replaces existing subscriptions with newer versions. */
    void renew(Collection<TopicSubscription> requested) {
        for (TopicSubscription subscription : requested) {
            subscriptions.computeIfPresent(
                    subscription.topic(), (topic, old) -> subscription.version() > old.version() ? subscription : old);
        }
        heldBytes = MemberMemory.of(subscriptions.values());
    }

    /**
     * Replaces the group's subscriptions with those of the latest heartbeat, and returns whether the set of topics
     * changed.
     */
    boolean subscribe(Collection<TopicSubscription> requested) {
        boolean changed = false;
        Set<String> topics = new HashSet<>();
        for (TopicSubscription subscription : requested) {
            topics.add(subscription.topic());
            TopicSubscription old = subscriptions.get(subscription.topic());
            if (old == null || subscription.version() > old.version()) {
                subscriptions.put(subscription.topic(), subscription);
                changed |= old == null;
            }
        }
        changed |= subscriptions.keySet().retainAll(topics);
        heldBytes = MemberMemory.of(subscriptions.values());
        return changed;
    }

    long heldBytes() {
        return Math.max(heldBytes, filters.heldBytes());
    }

    /** Returns whether the client must resend its full subscriptions. */
    boolean needsFullSubscriptions(ConsumerJoin join) {
        boolean mismatch = fingerprint != 0 && fingerprint != join.fingerprint();
        boolean missing = join.abridged() && subscriptions.isEmpty();
        return mismatch || missing;
    }

    void rememberFingerprint(int newFingerprint) {
        fingerprint = newFingerprint;
    }

    ConsumerGroupView view() {
        List<TopicSubscription> all = new ArrayList<>(subscriptions.values());
        return new ConsumerGroupView(name, kind, members.members(), all);
    }
}
