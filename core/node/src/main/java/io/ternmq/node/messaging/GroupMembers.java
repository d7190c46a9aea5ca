package io.ternmq.node.messaging;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.broker.admin.Groups;
import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.GroupAutoCreator;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.ConsumerJoin;
import io.ternmq.broker.member.JoinResult;
import io.ternmq.broker.member.MemberMemory;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.QueueLocks;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.SubscribedTopics;
import io.ternmq.shard.delay.DelayLevels;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The connected producers and consumers of one shard, with their locks and assignments. Thread-safe. */
public final class GroupMembers {
    public static final int GROUPS_PER_CONNECTION_MAX = Membership.GROUPS_PER_CONNECTION_MAX;
    /** The most memory that one connection's groups and subscriptions may take. */
    public static final long CONNECTION_BYTES_MAX = MemberMemory.DEFAULT.connectionBytesMax();

    private final LocalShard shard;
    private final Broker broker;
    private final Membership membership;
    private final GroupAutoCreator creator;
    private final ConsumerRules rules;
    private final Assignments assignments;

    GroupMembers(LocalShard shard, ConsumerRules rules, Assignments assignments) {
        this.rules = rules;
        this.assignments = assignments;
        this.shard = shard;
        this.broker = shard.broker();
        this.membership = broker.membership();
        this.creator = new GroupAutoCreator(broker, shard.identity().creation());
    }

    /** Auto-creates the missing groups with their retry topics, then runs {@code next}. Call on the loop. */
    public void createGroups(Owner owner, CallerLoop loop, Collection<String> groups, Runnable next) {
        creator.createMissing(owner, loop.commands(shard).replies(), groups, next::run);
    }

    /** Returns the group's settings, or the defaults if it does not exist. */
    public GroupAdmin.Settings settings(String group) {
        GroupConfig config = broker.catalog().group(group);
        return Groups.current(config == null ? GroupConfig.of(group) : config, broker.timeMs());
    }

    /** Returns RocketMQ's delay levels. They are the retry delays of a group that has not configured its own. */
    public static List<Long> delayLevelsMs() {
        return DelayLevels.allMs();
    }

    /**
     * Checks whether the connection may join these additional groups. Returns null if so, or else the reason for the
     * rejection.
     */
    public @Nullable String checkJoinLimits(
            Owner owner,
            Connection connection,
            String clientId,
            Map<String, List<TopicSubscription>> consumerGroups,
            Collection<String> producerGroups) {
        return membership.checkJoinLimits(owner, connection, clientId, consumerGroups, producerGroups);
    }

    /**
     * Adds a consumer to a group or records its heartbeat. Does nothing if the group does not exist.
     *
     * @param owner whom the stored subscriptions count for, so that a small client gets the memory's reserve
     * @param abridged whether the client omitted its unchanged subscriptions
     * @param fingerprint a hash of its subscriptions; 0 if it has none
     * @return whether the client must send its full subscriptions next time
     */
    public boolean joinConsumers(
            Owner owner,
            Member member,
            String group,
            ConsumerKind kind,
            List<TopicSubscription> subscriptions,
            boolean abridged,
            int fingerprint) {
        GroupConfig config = broker.catalog().group(group);
        if (config == null) {
            return false;
        }
        boolean notifies = config.notifyMembers() && kind.sharing() == ConsumerKind.Sharing.CLUSTERING;
        JoinResult joined = membership.joinConsumers(
                member, new ConsumerJoin(group, kind, subscriptions, abridged, fingerprint, notifies));
        if (joined.changed() && kind.sharing() == ConsumerKind.Sharing.CLUSTERING) {
            List<String> topics = SubscribedTopics.permitted(
                    member.principal(),
                    group,
                    subscriptions.stream().map(TopicSubscription::topic).toList());
            broker.shard().subscribe(owner, group, topics);
        }
        return joined.wantsSubscriptions();
    }

    /** Adds a consumer to a group in clustering mode. The consumer either reads by offset or receives by lease. */
    public void joinConsumers(
            Owner owner, Member member, String group, boolean byLease, List<TopicSubscription> subscriptions) {
        ConsumerKind kind = new ConsumerKind(
                byLease ? ConsumerKind.Fetch.LEASE : ConsumerKind.Fetch.PULL,
                ConsumerKind.Sharing.CLUSTERING,
                ConsumerKind.Start.LAST);
        var _ = joinConsumers(owner, member, group, kind, subscriptions, false, 0);
    }

    /** Adds a producer to the group that receives transaction checks, or records its heartbeat. */
    public void joinProducers(Member member, String group) {
        membership.joinProducers(member, group);
    }

    public void leaveConsumers(Connection connection, String group) {
        membership.leaveConsumers(connection, group);
    }

    public void leaveProducers(Connection connection, String group) {
        membership.leaveProducers(connection, group);
    }

    public void leaveAll(Connection connection) {
        membership.connectionLost(connection);
    }

    /** Returns the subscription that the group's heartbeats declare, or null. */
    public @Nullable TopicSubscription subscription(String group, String topic) {
        return membership.subscription(group, topic);
    }

    /** Applies newer subscriptions that a member reported between heartbeats. */
    public void renewSubscriptions(String group, Collection<TopicSubscription> subscriptions) {
        membership.renewSubscriptions(group, subscriptions);
    }

    /** Returns the connection's client id in the group; null if it is not a member. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public @Nullable String clientId(Connection connection, String group) {
        return consumers(group).stream()
                .filter(member -> member.connection() == connection)
                .map(Member::clientId)
                .findAny()
                .orElse(null);
    }

    /** Returns the group's consumers, sorted by client id. */
    public List<Member> consumers(String group) {
        ConsumerGroupView view = membership.consumers(group);
        return view == null ? List.of() : view.members();
    }

    /** Returns how the group consumes; null if it has no members. */
    public @Nullable ConsumerKind kind(String group) {
        ConsumerGroupView view = membership.consumers(group);
        return view == null ? null : view.kind();
    }

    /** Returns the subscriptions that the group's heartbeats declare, sorted by topic. */
    public List<TopicSubscription> subscriptions(String group) {
        ConsumerGroupView view = membership.consumers(group);
        return view == null ? List.of() : view.subscriptions();
    }

    /** Calls the action for each different set of subscriptions in the group, with the ids of its clients. */
    public void forEachSubscriptionSet(String group, BiConsumer<List<TopicSubscription>, List<String>> action) {
        membership
                .membersBySubscription(group)
                .forEach(alike -> action.accept(alike.subscriptions(), alike.clientIds()));
    }

    public @Nullable Member consumer(String group, String clientId) {
        return membership.consumer(group, clientId);
    }

    public List<Member> producers(String group) {
        return membership.producers(group);
    }

    public Map<String, List<Member>> producerGroups() {
        return membership.producerGroups();
    }

    /**
     * Checks that the member's user is authorized to receive a record that an operator sends directly to the member.
     * Throws if not.
     */
    public void requireDeliver(Member member, String group, byte[] record) {
        broker.consumerInspector().requireDeliver(member, group, record);
    }

    /** Returns a producer of any group with this client id, or null. */
    public @Nullable Member producer(String clientId) {
        return membership.producer(clientId);
    }

    /** Throws unless the caller may send a reply to the member. */
    public void requireReply(Caller replier, Member requester) {
        if (!broker.authorizer().mayDeliverReply(replier.principal(), requester.principal())) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "the user '" + replier.principal().name() + "' may not reply to the producer '"
                            + requester.clientId()
                            + "' (expected: the right to receive from a topic to which that producer may send)");
        }
    }

    /** See {@link Membership#requireJoin}. */
    public void requireJoin(Caller caller, String group) {
        membership.requireJoin(caller.principal(), group);
    }

    /** Returns whether the member's login is still valid. */
    public boolean isAuthenticated(Member member) {
        return broker.authorizer().current(member.principal()).isAuthenticated();
    }

    /** Returns the sorted ids of the clients among which the group's queues are divided. */
    public List<String> sharingIds(String group) {
        return ConsumerGroupView.sharingIds(consumers(group));
    }

    public record TopicPartition(String topic, String brokerName, int id) {}

    /**
     * Locks partitions of this shard for an ordered consumer. Acquires the requested partitions that are free, and
     * renews the locks that the consumer already holds.
     *
     * @param callback gets the partitions that the client now holds
     */
    public void lock(
            Caller caller,
            String group,
            String clientId,
            List<TopicPartition> wanted,
            Callback<List<TopicPartition>> callback) {
        caller.principal().requireReceive(group);
        if (rules.find(caller::owner, group) == null) {
            throw RejectedException.unknownGroup(group);
        }
        broker.locking().lock(shard.client(caller), group, clientId, existing(wanted), callback.after(locked -> {
            if (locked.full() && locked.queues().isEmpty()) {
                throw new RejectedException(ErrorCode.BUSY, "too many queues are locked, try again later");
            }
            callback.onSuccess(locked.queues().stream()
                    .map(queue -> new TopicPartition(queue.topic(), brokerName(), queue.queueId()))
                    .toList());
        }));
    }

    /** The result is the number of locks released. */
    public void unlock(
            Caller caller, String group, String clientId, List<TopicPartition> held, Callback<Integer> callback) {
        broker.locking().unlock(shard.client(caller), group, clientId, existing(held), callback);
    }

    private List<QueueLocks.LockedQueue> existing(List<TopicPartition> partitions) {
        return partitions.stream()
                .filter(partition -> {
                    Topic topic = broker.catalog().topic(partition.topic);
                    return partition.brokerName.equals(brokerName()) && topic != null && topic.hasQueue(partition.id);
                })
                .map(partition -> new QueueLocks.LockedQueue(partition.topic, partition.id))
                .distinct()
                .toList();
    }

    /** @param mode PULL or POP */
    public record Assigned(List<TopicPartition> partitions, String mode) {}

    /**
     * Returns a member's share of a topic; empty if the topic or the group is not known yet.
     *
     * @param strategy AVG or AVG_BY_CIRCLE
     */
    public Optional<Assigned> assignment(
            Caller caller, String group, String topic, String clientId, String strategy, boolean isBroadcasting) {
        return assignments
                .of(
                        shard.client(caller),
                        new Assignments.AssignmentRequest(topic, group, clientId, strategy, isBroadcasting))
                .map(assignment -> new Assigned(
                        assignment.queues().stream()
                                .map(queue -> new TopicPartition(
                                        topic,
                                        queue.brokerName().isEmpty() ? brokerName() : queue.brokerName(),
                                        queue.id()))
                                .toList(),
                        assignment.mode()));
    }

    private String brokerName() {
        return shard.identity().brokerName();
    }
}
