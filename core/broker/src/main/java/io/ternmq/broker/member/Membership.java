package io.ternmq.broker.member;

import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The members of all groups. Thread-safe, with one lock; members are told of changes after it was released.
 *
 * <p>A member is there from its first heartbeat until it leaves, its connection ends, or it was silent for {@link
 * #SILENCE_MS_MAX}. Whoever remains in a consumer group is told at once of one that came or went, so that the group
 * shares its queues anew.
 */
public final class Membership {
    /** A member that was not heard of for so long has gone, and its connection is closed. */
    public static final long SILENCE_MS_MAX = 120_000;

    /** So many groups a client may join over one connection by naming them: each takes memory. See {@link #obstacle}. */
    public static final int GROUPS_PER_CONNECTION_MAX = 1_024;

    private static final Joined NOTHING = new Joined(0);

    private final Object lock = new Object();
    private final Map<String, ConsumerGroup> consumers = new HashMap<>();
    private final Map<String, MemberTable> producers = new HashMap<>();
    private final Map<String, Member> producersById = new HashMap<>();
    private final IdentityHashMap<Connection, Joined> joined = new IdentityHashMap<>();
    private final List<BiConsumer<String, Connection>> departures = new CopyOnWriteArrayList<>();
    private final QueueLocks locks;
    private final Pollers pollers;
    private final MemberMemory memory;
    private final NanoClock clock;
    private long heldBytes;
    private @Nullable MemoryAccount account;

    /** @param clock tells since when a member was not heard of; it never goes back */
    public Membership(NanoClock clock) {
        this(clock, QueueLocks.EXPIRY_MS, MemberMemory.DEFAULT);
    }

    /**
     * The same with limits that somebody wants.
     *
     * @param lockExpiryMs how long a queue is locked for a consumer in order that does not renew its lock
     * @param memory what members may make the server keep
     */
    public Membership(NanoClock clock, long lockExpiryMs, MemberMemory memory) {
        this.clock = clock;
        this.memory = memory;
        this.locks = new QueueLocks(clock, lockExpiryMs);
        this.pollers = new Pollers(clock);
    }

    /** @return the consumers that poll by lease without joining their group */
    public Pollers pollers() {
        return pollers;
    }

    /** Charges members and their subscriptions to the memory budget. Call it before the first member joins. */
    public void chargeTo(MemoryAccount newAccount) {
        synchronized (lock) {
            account = newAccount;
        }
    }

    private void addBytes(long bytes) {
        heldBytes += bytes;
        if (account != null) {
            account.charge(MemoryUse.SUBSCRIPTIONS, bytes);
        }
    }

    /** @return which members consume which queues in order */
    public QueueLocks locks() {
        return locks;
    }

    /** From now on this hears of each consumer that has left a group, before the others do: on the thread that found it out. */
    public void whenConsumerLeft(BiConsumer<String, Connection> departure) {
        departures.add(departure);
    }

    /**
     * Says whether a client may join these groups besides those that it is in.
     *
     * @param consumers what it subscribes to, by group; nothing where it is known already
     * @return why not; null when it may
     */
    public @Nullable String obstacle(
            Connection connection,
            String clientId,
            Map<String, List<Subscription>> consumers,
            Collection<String> producerGroups) {
        synchronized (lock) {
            Joined known = joined.getOrDefault(connection, NOTHING);
            int newCount = 0;
            long newBytes = 0;
            for (Map.Entry<String, List<Subscription>> consumer : consumers.entrySet()) {
                Integer before = known.consumers().get(consumer.getKey());
                newCount += before == null ? 1 : 0;
                newBytes += MemberMemory.ofPlace(clientId, consumer.getKey()) + MemberMemory.of(consumer.getValue());
                newBytes -= before == null ? 0 : before;
            }
            for (String group : Set.copyOf(producerGroups)) {
                if (!known.producers().containsKey(group)) {
                    newCount++;
                    newBytes += MemberMemory.ofPlace(clientId, group);
                }
            }
            if (newCount > 0 && known.count() + newCount > GROUPS_PER_CONNECTION_MAX) {
                return "too many groups for one connection (expected: at most " + GROUPS_PER_CONNECTION_MAX
                        + ", of consumers and producers together)";
            }
            if (newBytes > 0 && known.heldBytes() + newBytes > memory.connectionBytesMax()) {
                return "groups and subscriptions: " + (known.heldBytes() + newBytes)
                        + " bytes for one connection (expected: at most " + memory.connectionBytesMax() + ")";
            }
            if (account != null && !account.hasRoom(MemoryUse.SUBSCRIPTIONS, newBytes)) {
                return account.reportRejection(MemoryUse.SUBSCRIPTIONS);
            }
            return newBytes > 0 && heldBytes + newBytes > memory.allBytesMax()
                    ? "too much memory for the groups and subscriptions of all clients (expected: at most "
                            + memory.allBytesMax() + " bytes)"
                    : null;
        }
    }

    /** A consumer joins a group, or says that it is still there. */
    public JoinResult joinConsumers(Member member, ConsumerJoin join) {
        member.principal().toReceive(join.group());
        List<Connection> told = List.of();
        JoinResult result;
        synchronized (lock) {
            ConsumerGroup group = consumers.computeIfAbsent(join.group(), name -> new ConsumerGroup(name, join.kind()));
            group.describe(member.connection(), join.kind(), join.notifyMembers());
            boolean wantsSubscriptions = group.mustHearInFull(join);
            group.rememberFingerprint(join.fingerprint());
            boolean changed = heardOf(group.members(), member, join.group());
            Joined own = joined(member.connection());
            if (!join.abridged()) {
                long before = group.heldBytes();
                changed |= group.subscribe(join.subscriptions());
                addBytes(group.heldBytes() - before);
            }
            if (!join.abridged() || !own.consumers().containsKey(join.group())) {
                long bytes =
                        MemberMemory.ofPlace(member.clientId(), join.group()) + MemberMemory.of(join.subscriptions());
                own.put(own.consumers(), join.group(), (int) Math.min(bytes, Integer.MAX_VALUE));
            }
            result = new JoinResult(changed, wantsSubscriptions);
            if (changed && join.notifyMembers()) {
                told = group.members().connections();
            }
        }
        tell(told, join.group());
        return result;
    }

    /** A member said between two heartbeats what it subscribes to: newer versions count from now on. */
    public void renewSubscriptions(String group, Collection<Subscription> subscriptions) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            if (found != null && heldBytes + MemberMemory.of(subscriptions) <= memory.allBytesMax()) {
                long before = found.heldBytes();
                found.renew(subscriptions);
                addBytes(found.heldBytes() - before);
            }
        }
    }

    /** A producer joins a group, or says that it is still there. */
    public void joinProducers(Member member, String group) {
        member.principal().toBeKnown();
        synchronized (lock) {
            Member before = replace(producers.computeIfAbsent(group, name -> new MemberTable()), member, group);
            if (before != null && !before.clientId().equals(member.clientId())) {
                forgetProducer(before); // it had not said yet what it calls itself
            }
            producersById.merge(member.clientId(), member, Membership::replyAddressee);
            Joined own = joined(member.connection());
            own.put(own.producers(), group, MemberMemory.ofPlace(member.clientId(), group));
        }
    }

    /** A consumer leaves; nothing happens if it was not there. */
    public void leaveConsumers(Connection connection, String group) {
        List<Connection> told;
        synchronized (lock) {
            told = removeConsumer(connection, group);
        }
        if (told != null) {
            hasLeft(connection, group, told);
        }
    }

    /** A producer leaves; nothing happens if it was not there. */
    public void leaveProducers(Connection connection, String group) {
        synchronized (lock) {
            removeProducer(connection, group);
        }
    }

    /** The connection has ended: whoever was behind it has left all its groups. Takes time by their number. */
    public void connectionLost(Connection connection) {
        Map<String, List<Connection>> told = new HashMap<>();
        synchronized (lock) {
            Joined own = joined.getOrDefault(connection, NOTHING);
            for (String group : List.copyOf(own.consumers().keySet())) {
                List<Connection> others = removeConsumer(connection, group);
                if (others != null) {
                    told.put(group, others);
                }
            }
            List.copyOf(own.producers().keySet()).forEach(group -> removeProducer(connection, group));
        }
        told.forEach((group, connections) -> hasLeft(connection, group, connections));
    }

    /** Removes members that were silent too long and closes their connections. @return how many connections */
    public int removeSilent() {
        List<Connection> silent = new ArrayList<>();
        synchronized (lock) {
            long deadlineMs = nowMs() - SILENCE_MS_MAX;
            consumers.values().forEach(group -> group.members().collectSilentSince(deadlineMs, silent));
            producers.values().forEach(members -> members.collectSilentSince(deadlineMs, silent));
        }
        List<Connection> distinct = silent.stream().distinct().toList();
        for (Connection connection : distinct) {
            connectionLost(connection);
            connection.close();
        }
        return distinct.size();
    }

    /** @return the group, or null when none of its members is there */
    public @Nullable ConsumerGroupView consumers(String group) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            return found == null ? null : found.view();
        }
    }

    /** @return every consumer group that has members, by name */
    public List<ConsumerGroupView> consumerGroups() {
        synchronized (lock) {
            return new TreeMap<>(consumers)
                    .values().stream().map(ConsumerGroup::view).toList();
        }
    }

    /** @return the member of a consumer group with that client id, or null */
    public @Nullable Member consumer(String group, String clientId) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            return found == null ? null : found.members().byClientId(clientId);
        }
    }

    /** @return whether a member of the group is there */
    public boolean isOnline(String group) {
        synchronized (lock) {
            return consumers.containsKey(group);
        }
    }

    /** @return whether a member of the group is behind the connection that reads by offset what the group's members share */
    public boolean sharesByOffset(String group, Connection connection) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            ConsumerKind kind = found == null ? null : found.kindOf(connection);
            return kind != null
                    && kind.sharing() == ConsumerKind.Sharing.CLUSTERING
                    && kind.fetch() != ConsumerKind.Fetch.LEASE;
        }
    }

    /** @return how long the client behind the connection has been in a group, in milliseconds; negative when it is in none */
    public long presentMs(Connection connection) {
        synchronized (lock) {
            Joined known = joined.get(connection);
            return known == null ? -1 : nowMs() - known.sinceMs();
        }
    }

    /** @return what the group wants of that topic, or null when it is not there or does not subscribe to it */
    public @Nullable Subscription subscription(String group, String topic) {
        synchronized (lock) {
            ConsumerGroup found = consumers.get(group);
            return found == null ? null : found.subscription(topic);
        }
    }

    /** @return bytes of memory that all members take, about */
    public long heldBytes() {
        synchronized (lock) {
            return heldBytes;
        }
    }

    /** @return the members of a producer group; empty when none is there */
    public List<Member> producers(String group) {
        synchronized (lock) {
            MemberTable members = producers.get(group);
            return members == null ? List.of() : members.members();
        }
    }

    /** @return a producer with that client id, of whichever group, or null */
    public @Nullable Member producer(String clientId) {
        synchronized (lock) {
            return producersById.get(clientId);
        }
    }

    /** @return the members of all producer groups, by group */
    public Map<String, List<Member>> producerGroups() {
        synchronized (lock) {
            Map<String, List<Member>> all = new TreeMap<>();
            producers.forEach((group, members) -> all.put(group, members.members()));
            return all;
        }
    }

    /** Counted from no particular moment. */
    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /** @return whether a member came that was not there */
    private boolean heardOf(MemberTable members, Member member, String group) {
        return replace(members, member, group) == null;
    }

    /** @return the member as it was behind that connection; null when it was not there */
    private @Nullable Member replace(MemberTable members, Member member, String group) {
        Member before = members.heardOf(member, nowMs());
        addBytes(MemberMemory.ofPlace(member.clientId(), group)
                - (before == null ? 0 : MemberMemory.ofPlace(before.clientId(), group)));
        return before;
    }

    /** Replies are addressed by client id, so another user cannot claim an id while its producer is connected. */
    private static Member replyAddressee(Member present, Member joining) {
        String owner = present.principal().name();
        boolean isTakeover = present.connection() != joining.connection()
                && !owner.isEmpty()
                && !owner.equals(joining.principal().name());
        return isTakeover ? present : joining;
    }

    private void forgetProducer(Member member) {
        producersById.computeIfPresent(
                member.clientId(), (id, known) -> known.connection() == member.connection() ? null : known);
    }

    private Joined joined(Connection connection) {
        return joined.computeIfAbsent(connection, missing -> new Joined(nowMs()));
    }

    /** @return whom to tell that it has left, none when it was the last one; null when it was not there */
    private @Nullable List<Connection> removeConsumer(Connection connection, String name) {
        ConsumerGroup group = consumers.get(name);
        Member left = group == null ? null : group.remove(connection);
        if (group == null || left == null) {
            return null;
        }
        addBytes(-MemberMemory.ofPlace(left.clientId(), name));
        forget(connection, own -> own.remove(own.consumers(), name));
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
        addBytes(-MemberMemory.ofPlace(left.clientId(), group));
        if (members.isEmpty()) {
            producers.remove(group);
        }
        forget(connection, own -> own.remove(own.producers(), group));
        if (joined.getOrDefault(connection, NOTHING).producers().isEmpty()) {
            forgetProducer(left);
        }
    }

    private void forget(Connection connection, Consumer<Joined> group) {
        Joined own = joined.get(connection);
        if (own != null) {
            group.accept(own);
            if (own.count() == 0) {
                joined.remove(connection);
            }
        }
    }

    private void hasLeft(Connection connection, String group, List<Connection> others) {
        departures.forEach(departure -> departure.accept(group, connection));
        tell(others, group);
    }

    private static void tell(List<Connection> connections, String group) {
        for (Connection connection : connections) {
            connection.membersChanged(group);
        }
    }
}
