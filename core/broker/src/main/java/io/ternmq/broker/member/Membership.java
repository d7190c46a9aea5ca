package io.ternmq.broker.member;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.limit.SharedLimit;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.member.TopicSubscription;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The members of all groups. Thread-safe with a single lock; members are notified after the lock is released.
 *
 * <p>A client is a member from its first heartbeat until it leaves, disconnects, or sends no heartbeat for
 * {@link #HEARTBEAT_TIMEOUT_MS}. When a consumer joins or leaves, the rest of its group is notified immediately so that it
 * can rebalance.
 */
public final class Membership {
    /** A member without a heartbeat for this long is removed and its connection is closed. */
    public static final long HEARTBEAT_TIMEOUT_MS = 120_000;

    /** The maximum number of groups per connection, since each takes memory. See {@link #checkJoinLimits}. */
    public static final int GROUPS_PER_CONNECTION_MAX = 1_024;

    private static final ConnectionGroups NO_GROUPS = new ConnectionGroups(0);

    private final Object lock = new Object();
    private final Map<String, ConsumerGroup> consumers = new ConcurrentHashMap<>();
    private final Map<String, MemberTable> producers = new HashMap<>();
    private final Map<String, Member> producersById = new HashMap<>();
    private final IdentityHashMap<Connection, ConnectionGroups> joined = new IdentityHashMap<>();
    private final List<BiConsumer<String, Connection>> departureListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<String>> producerListeners = new CopyOnWriteArrayList<>();
    private final QueueLocks locks;
    private final Pollers pollers;
    private final RecentProducers recentProducers = new RecentProducers();
    private final Owners owners = new Owners();
    private final MemberMemory memory;
    private final NanoClock clock;
    private long heldBytes;
    private @Nullable MemoryAccount account;

    /** @param clock a monotonic clock for heartbeat timeouts */
    public Membership(NanoClock clock) {
        this(clock, QueueLocks.EXPIRY_MS, MemberMemory.DEFAULT);
    }

    /** @param lockExpiryMs the timeout of a queue lock that its ordered consumer does not renew */
    public Membership(NanoClock clock, long lockExpiryMs, MemberMemory memory) {
        this.clock = clock;
        this.memory = memory;
        this.locks = new QueueLocks(clock, lockExpiryMs);
        this.pollers = new Pollers(clock);
    }

    public RecentProducers recentProducers() {
        return recentProducers;
    }

    public Pollers pollers() {
        return pollers;
    }

    /** Charges members and their subscriptions to the memory budget. Call it before the first member joins. */
    public void chargeTo(MemoryAccount newAccount) {
        synchronized (lock) {
            account = newAccount;
        }
        newAccount
                .limits()
                .get(LimitKind.MEMBER_BYTES)
                .measure(() -> new Limit.Use(heldBytes, memory.allBytesMax(), owners.largest()));
        newAccount.limits().get(LimitKind.PARTITION_LOCKS).measure(locks::use);
    }

    private void hit(LimitKind limit, String clientId) {
        if (account != null) {
            account.limits().hit(limit, clientId);
        }
    }

    private void addBytes(long bytes) {
        heldBytes += bytes;
        if (account != null) {
            account.charge(MemoryUse.SUBSCRIPTIONS, bytes);
        }
    }

    public QueueLocks locks() {
        return locks;
    }

    /**
     * Registers a listener for consumers that leave a group. It runs on the thread that detects the departure, before
     * the other members are notified.
     */
    public void addDepartureListener(BiConsumer<String, Connection> listener) {
        departureListeners.add(listener);
    }

    /**
     * Checks whether a client may join these additional groups.
     *
     * @param consumers the subscriptions by group; empty for a group whose subscriptions are already known
     * @return the reason for rejection, or null if the client may join
     */
    public @Nullable String checkJoinLimits(
            Owner owner,
            Connection connection,
            String clientId,
            Map<String, List<TopicSubscription>> consumers,
            Collection<String> producerGroups) {
        synchronized (lock) {
            ConnectionGroups known = joined.getOrDefault(connection, NO_GROUPS);
            int newCount = 0;
            long newBytes = 0;
            for (Map.Entry<String, List<TopicSubscription>> consumer : consumers.entrySet()) {
                Integer before = known.consumers().get(consumer.getKey());
                newCount += before == null ? 1 : 0;
                newBytes +=
                        MemberMemory.ofMembership(clientId, consumer.getKey()) + MemberMemory.of(consumer.getValue());
                newBytes -= before == null ? 0 : before;
            }
            for (String group : Set.copyOf(producerGroups)) {
                if (!known.producers().containsKey(group)) {
                    newCount++;
                    newBytes += MemberMemory.ofMembership(clientId, group);
                }
            }
            if (newCount > 0 && known.count() + newCount > GROUPS_PER_CONNECTION_MAX) {
                hit(LimitKind.CONNECTION_GROUPS, clientId);
                return "too many groups for one connection (expected: at most " + GROUPS_PER_CONNECTION_MAX
                        + ", of consumers and producers together)";
            }
            if (newBytes > 0 && known.heldBytes() + newBytes > memory.connectionBytesMax()) {
                hit(LimitKind.CONNECTION_GROUPS, clientId);
                return "groups and subscriptions: " + (known.heldBytes() + newBytes)
                        + " bytes for one connection (expected: at most " + memory.connectionBytesMax() + ")";
            }
            if (account != null && !account.admits(MemoryUse.SUBSCRIPTIONS, owner, newBytes)) {
                return account.reportRejection(MemoryUse.SUBSCRIPTIONS, owner.name());
            }
            long allBytesMax = memory.allBytesMax();
            if (!owners.admits(owner, newBytes, heldBytes, allBytesMax, SharedLimit.reserveOf(allBytesMax))) {
                hit(LimitKind.MEMBER_BYTES, clientId);
                return "too much memory for the groups and subscriptions of all clients (expected: at most "
                        + memory.allBytesMax() + " bytes)";
            }
            return null;
        }
    }

    /**
     * Throws unless the user may be a member of the group. Members divide the group's queues and set its subscriptions,
     * so a {@linkplain Principal#isGuestOf guest} must share a topic with those that are present.
     */
    public void requireJoin(Principal user, String group) {
        user.requireReceive(group);
        if (!user.isGuestOf(group)) {
            return;
        }
        List<String> topics;
        synchronized (lock) {
            ConsumerGroup present = consumers.get(group);
            topics = present == null ? List.of() : present.ordinaryTopics();
        }
        user.requireSharedTopic(group, topics);
    }

    /** Adds a consumer to a group or records its heartbeat. A guest's subscriptions need the right on their topics. */
    public JoinResult joinConsumers(Member member, ConsumerJoin requested) {
        Principal user = member.principal();
        requireJoin(user, requested.group());
        ConsumerJoin join =
                user.isGuestOf(requested.group()) ? requested.only(user::mayReceiveWithoutGroup) : requested;
        List<Connection> toNotify = List.of();
        JoinResult result;
        synchronized (lock) {
            ConsumerGroup group = consumers.computeIfAbsent(join.group(), name -> new ConsumerGroup(name, join.kind()));
            group.updateKind(member.connection(), join.kind(), join.notifyMembers());
            boolean wantsSubscriptions = group.needsFullSubscriptions(join)
                    || join.subscriptions().size() < requested.subscriptions().size();
            group.rememberFingerprint(join.fingerprint());
            boolean changed = replace(group.members(), member, join.group()) == null;
            ConnectionGroups own = joined(member.connection());
            if (!join.abridged()) {
                long before = group.heldBytes();
                changed |= group.subscribe(join.subscriptions());
                changed |= group.filters().subscribe(member.connection(), join);
                addBytes(group.heldBytes() - before);
            }
            if (!join.abridged() || !own.consumers().containsKey(join.group())) {
                long bytes = MemberMemory.ofMembership(member.clientId(), join.group())
                        + MemberMemory.of(join.subscriptions());
                own.put(own.consumers(), join.group(), (int) Math.min(bytes, Integer.MAX_VALUE));
            }
            result = new JoinResult(changed, wantsSubscriptions);
            if (changed && join.notifyMembers()) {
                toNotify = group.members().connections();
            }
        }
        notifyMembers(toNotify, join.group());
        return result;
    }

    /** Applies newer subscription versions that a member sent between heartbeats. */
    public void renewSubscriptions(String group, Collection<TopicSubscription> subscriptions) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            if (found != null && heldBytes + MemberMemory.of(subscriptions) <= memory.allBytesMax()) {
                long before = found.heldBytes();
                found.renew(subscriptions);
                addBytes(found.heldBytes() - before);
            }
        }
    }

    /** Registers a listener that gets the group's name when a producer joins it, on the joining thread. */
    public void addProducerListener(Consumer<String> listener) {
        producerListeners.add(listener);
    }

    /** Adds a producer to a group or records its heartbeat. */
    public void joinProducers(Member member, String group) {
        member.principal().requireAuthenticated();
        boolean isNew;
        synchronized (lock) {
            Member before = replace(producers.computeIfAbsent(group, name -> new MemberTable()), member, group);
            if (before != null && !before.clientId().equals(member.clientId())) {
                unindexProducer(before); // the old entry dates from before the producer reported its client id
            }
            isNew = before == null || !before.clientId().equals(member.clientId());
            producersById.merge(member.clientId(), member, Membership::replyTarget);
            ConnectionGroups own = joined(member.connection());
            own.put(own.producers(), group, MemberMemory.ofMembership(member.clientId(), group));
        }
        if (isNew) {
            producerListeners.forEach(listener -> listener.accept(group));
        }
    }

    public void leaveConsumers(Connection connection, String group) {
        List<Connection> toNotify;
        synchronized (lock) {
            toNotify = removeConsumer(connection, group);
        }
        if (toNotify != null) {
            onConsumerLeft(connection, group, toNotify);
        }
    }

    public void leaveProducers(Connection connection, String group) {
        synchronized (lock) {
            removeProducer(connection, group);
        }
    }

    /** Removes a closed connection from all its groups, in time linear in their number. */
    public void connectionLost(Connection connection) {
        Map<String, List<Connection>> toNotify = new HashMap<>();
        synchronized (lock) {
            ConnectionGroups own = joined.getOrDefault(connection, NO_GROUPS);
            for (String group : List.copyOf(own.consumers().keySet())) {
                List<Connection> others = removeConsumer(connection, group);
                if (others != null) {
                    toNotify.put(group, others);
                }
            }
            List.copyOf(own.producers().keySet()).forEach(group -> removeProducer(connection, group));
        }
        toNotify.forEach((group, connections) -> onConsumerLeft(connection, group, connections));
    }

    /** Removes members whose heartbeat timed out, closes their connections, and returns the number of connections. */
    public int removeExpired() {
        List<Connection> expired = new ArrayList<>();
        synchronized (lock) {
            long deadlineMs = nowMs() - HEARTBEAT_TIMEOUT_MS;
            consumers.values().forEach(group -> group.members().collectExpired(deadlineMs, expired));
            producers.values().forEach(members -> members.collectExpired(deadlineMs, expired));
        }
        List<Connection> distinct = expired.stream().distinct().toList();
        for (Connection connection : distinct) {
            connectionLost(connection);
            connection.close();
        }
        return distinct.size();
    }

    /** Returns the group, or null if it has no members. */
    public @Nullable ConsumerGroupView consumers(String group) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            return found == null ? null : found.view();
        }
    }

    /** Returns all consumer groups that have members, sorted by name. */
    public List<ConsumerGroupView> consumerGroups() {
        synchronized (lock) {
            return new TreeMap<>(consumers)
                    .values().stream().map(ConsumerGroup::view).toList();
        }
    }

    public @Nullable Member consumer(String group, String clientId) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            return found == null ? null : found.members().byClientId(clientId);
        }
    }

    /** The members of a group that have the same topics and filters. */
    public record Alike(List<TopicSubscription> subscriptions, List<String> clientIds) {}

    public List<Alike> membersBySubscription(String group) {
        IdentityHashMap<Map<String, TopicSubscription>, Alike> found = new IdentityHashMap<>();
        synchronized (lock) {
            ConsumerGroup known = consumers.get(group);
            if (known != null) {
                for (Member member : known.members().members()) {
                    Map<String, TopicSubscription> byTopic = known.filters().of(member.connection());
                    if (byTopic != null) {
                        found.computeIfAbsent(
                                        byTopic, any -> new Alike(List.copyOf(byTopic.values()), new ArrayList<>()))
                                .clientIds()
                                .add(member.clientId());
                    }
                }
            }
        }
        return List.copyOf(found.values());
    }

    /** Returns the filters of the group's members, without taking the lock; null if it has no members. */
    public @Nullable GroupFilters filters(String group) {
        ConsumerGroup found = consumers.get(group);
        return found == null ? null : found.filters();
    }

    public boolean isOnline(String group) {
        synchronized (lock) {
            return consumers.containsKey(group);
        }
    }

    /** Returns whether the connection is a member of the group and pulls by offset in clustering mode. */
    public boolean sharesByOffset(String group, Connection connection) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            ConsumerKind kind = found == null ? null : found.kindOf(connection);
            return kind != null
                    && kind.sharing() == ConsumerKind.Sharing.CLUSTERING
                    && kind.fetch() != ConsumerKind.Fetch.LEASE;
        }
    }

    /** Returns the time since the connection joined its first group; negative if it is in none. */
    public long presentMs(Connection connection) {
        synchronized (lock) {
            ConnectionGroups known = joined.get(connection);
            return known == null ? -1 : nowMs() - known.sinceMs();
        }
    }

    /** Returns the group's subscription to the topic; null if there is none or the group has no members. */
    public @Nullable TopicSubscription subscription(String group, String topic) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            return found == null ? null : found.subscription(topic);
        }
    }

    public long heldBytes() {
        synchronized (lock) {
            return heldBytes;
        }
    }

    public List<Member> producers(String group) {
        synchronized (lock) {
            MemberTable members = producers.get(group);
            return members == null ? List.of() : members.members();
        }
    }

    /** Returns a producer of any group with this client id, or null. */
    public @Nullable Member producer(String clientId) {
        synchronized (lock) {
            return producersById.get(clientId);
        }
    }

    public Map<String, List<Member>> producerGroups() {
        synchronized (lock) {
            Map<String, List<Member>> all = new TreeMap<>();
            producers.forEach((group, members) -> all.put(group, members.members()));
            return all;
        }
    }

    /** Monotonic time with an arbitrary origin. */
    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /** Returns the connection's previous member, or null. */
    private @Nullable Member replace(MemberTable members, Member member, String group) {
        Member before = members.onHeartbeat(member, nowMs());
        addBytes(MemberMemory.ofMembership(member.clientId(), group)
                - (before == null ? 0 : MemberMemory.ofMembership(before.clientId(), group)));
        return before;
    }

    /**
     * Chooses which of two producers with the same client id receives replies. The connected producer keeps the id if
     * the new one is a different user, so that replies cannot be stolen.
     */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private static Member replyTarget(Member present, Member joining) {
        String owner = present.principal().name();
        boolean isTakeover = present.connection() != joining.connection()
                && !owner.isEmpty()
                && !owner.equals(joining.principal().name());
        return isTakeover ? present : joining;
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private void unindexProducer(Member member) {
        producersById.computeIfPresent(
                member.clientId(), (id, known) -> known.connection() == member.connection() ? null : known);
    }

    private ConnectionGroups joined(Connection connection) {
        return joined.computeIfAbsent(connection, missing -> new ConnectionGroups(nowMs()));
    }

    /** Returns the members to notify, possibly none; null if the connection was not a member. */
    private @Nullable List<Connection> removeConsumer(Connection connection, String name) {
        ConsumerGroup group = consumers.get(name);
        long bytesBefore = group == null ? 0 : group.heldBytes();
        Member left = group == null ? null : group.remove(connection);
        if (group == null || left == null) {
            return null;
        }
        addBytes(group.heldBytes() - bytesBefore - MemberMemory.ofMembership(left.clientId(), name));
        untrack(connection, own -> own.remove(own.consumers(), name));
        if (group.members().isEmpty()) {
            consumers.remove(name);
            addBytes(-group.heldBytes());
            return List.of();
        }
        return group.notifyMembers() ? group.members().connections() : List.of();
    }

    private void removeProducer(Connection connection, String group) {
        MemberTable members = producers.get(group);
        Member left = members == null ? null : members.remove(connection);
        if (members == null || left == null) {
            return;
        }
        addBytes(-MemberMemory.ofMembership(left.clientId(), group));
        if (members.isEmpty()) {
            producers.remove(group);
        }
        untrack(connection, own -> own.remove(own.producers(), group));
        if (joined.getOrDefault(connection, NO_GROUPS).producers().isEmpty()) {
            unindexProducer(left);
        }
    }

    private void untrack(Connection connection, Consumer<ConnectionGroups> group) {
        ConnectionGroups own = joined.get(connection);
        if (own != null) {
            group.accept(own);
            if (own.count() == 0) {
                joined.remove(connection);
            }
        }
    }

    private void onConsumerLeft(Connection connection, String group, List<Connection> others) {
        departureListeners.forEach(listener -> listener.accept(group, connection));
        notifyMembers(others, group);
    }

    private static void notifyMembers(List<Connection> connections, String group) {
        connections.forEach(connection -> connection.membersChanged(group));
    }
}
