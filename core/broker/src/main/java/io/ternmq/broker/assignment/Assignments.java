package io.ternmq.broker.assignment;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.legacy.RequestModeText;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import java.util.List;
import java.util.Optional;

/** Assigns the partitions of a topic to the members of a group, according to the configured request mode. Thread-safe. */
public final class Assignments {
    /** By topic and group. */
    private static final StateType<RequestMode> MODES =
            StateType.of(StateKind.REQUEST_MODE, RequestMode.class, new RequestModeText());

    private final Broker broker;
    private final ConsumerRules rules;

    public Assignments(Broker broker, ConsumerRules rules) {
        this.broker = broker;
        this.rules = rules;
    }

    /**
     * A member's request for its assignment.
     *
     * @param strategy the allocation strategy: AVG or AVG_BY_CIRCLE
     * @param isBroadcasting whether every member of the group receives every message
     */
    public record AssignmentRequest(
            String topic, String group, String clientId, String strategy, boolean isBroadcasting) {}

    /**
     * A queue of the topic.
     *
     * @param brokerName the name of another shard; empty for this shard
     * @param id the queue id in that shard, or {@link LeaseRequest#ANY_QUEUE}
     */
    public record Queue(String brokerName, int id) {}

    /**
     * A member's assignment.
     *
     * @param queues specific queues, or one wildcard queue per shard
     * @param mode {@link RequestMode#PULL} (by offset) or {@link RequestMode#POP} (by lease)
     */
    public record Assignment(List<Queue> queues, String mode) {}

    /**
     * Returns the member's assignment; empty if the topic or group is not known yet, in which case the member retries.
     *
     * @throws RejectedException if the strategy is unknown
     */
    public Optional<Assignment> of(Client client, AssignmentRequest request) {
        client.principal().requireReceive(request.topic, request.group);
        Topic topic = broker.catalog().topic(request.topic);
        ConsumerGroupView group = broker.membership().consumers(request.group);
        if (topic == null || (group == null && !request.isBroadcasting)) {
            return Optional.empty(); // the member retries after its heartbeat
        }
        ClusterPartitions partitions = new ClusterPartitions(broker, topic);
        if (group == null || request.isBroadcasting) {
            return Optional.of(new Assignment(partitions.all(), RequestMode.PULL));
        }
        if (Names.isRetryTopic(topic.name()) && !readsRetries(group.name())) {
            return Optional.of(new Assignment(List.of(), RequestMode.PULL));
        }
        RequestMode mode = mode(request.topic, request.group);
        return Optional.of(
                new Assignment(partitions.at(allocate(request, group, mode, partitions.count())), mode.wireName()));
    }

    private static List<Integer> allocate(
            AssignmentRequest request, ConsumerGroupView group, RequestMode mode, int partitionCount) {
        List<String> members = ConsumerGroupView.sharingIds(group.members());
        if (mode.byLease() && (mode.sharedCount() == 0 || mode.sharedCount() >= members.size() - 1)) {
            return List.of(LeaseRequest.ANY_QUEUE);
        }
        PartitionAllocation strategy = PartitionAllocation.of(request.strategy);
        if (strategy == null) {
            throw illegal("strategyName: '" + request.strategy + "' (expected: AVG or AVG_BY_CIRCLE)");
        }
        int member = members.indexOf(request.clientId);
        if (member < 0) {
            return List.of();
        }
        return mode.byLease()
                ? strategy.allocateWithFollowing(mode.sharedCount(), member, members.size(), partitionCount)
                : strategy.allocate(member, members.size(), partitionCount);
    }

    /**
     * Sets a group's request mode for a topic and makes the connected members rebalance.
     *
     * @param mode {@link RequestMode#PULL} or {@link RequestMode#POP}
     * @param sharedCount for POP, the number of other members that a member shares its queues with; 0 for all
     * @param callback called once the setting is durable
     */
    public void set(
            Client client, String topic, String group, String mode, int sharedCount, Callback<String> callback) {
        client.principal().requireManageGroup(group);
        if (Names.isRetryTopic(topic)) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "topic: " + topic + " (expected: no retry topic)");
        }
        if (broker.catalog().topic(topic) == null) {
            throw RejectedException.unknownTopic(topic);
        }
        if (rules.find(client::owner, group) == null) {
            throw RejectedException.unknownGroup(group);
        }
        boolean byLease = mode.equals(RequestMode.POP);
        if (!byLease && !mode.equals(RequestMode.PULL)) {
            throw illegal("mode: '" + mode + "' (expected: PULL or POP)");
        }
        if (sharedCount < 0) {
            throw illegal("popShareQueueNum: " + sharedCount + " (expected: 0 or more)");
        }
        Outcome<String> outcome = new LoopCallback<>(client, callback.after((String stored) -> {
            callback.onSuccess(stored);
            notifyMembers(group);
        }));
        var value = new RequestMode(byLease, sharedCount);
        client.submit(
                StateCommand.write(outcome, decision -> {
                    StateCommands.put(decision, MODES.key(topic, group), value);
                    return mode;
                }),
                callback);
    }

    private void notifyMembers(String group) {
        ConsumerGroupView members = broker.membership().consumers(group);
        if (members != null) {
            members.members().forEach(member -> member.connection().membersChanged(group));
        }
    }

    /**
     * Returns whether the group's members read its retry topic directly. They do if the group pulls any topic by
     * offset. Otherwise the broker delivers retries together with the messages of the subscribed topics.
     */
    public boolean readsRetries(String group) {
        ConsumerGroupView members = broker.membership().consumers(group);
        return members != null
                && members.kind().fetch() == ConsumerKind.Fetch.PUSH
                && members.kind().sharing() == ConsumerKind.Sharing.CLUSTERING
                && !isByLeaseOnly(members);
    }

    private boolean isByLeaseOnly(ConsumerGroupView group) {
        List<String> topics = group.subscriptions().stream()
                .map(TopicSubscription::topic)
                .filter(topic -> !Names.isRetryTopic(topic))
                .toList();
        return !topics.isEmpty()
                && topics.stream().allMatch(topic -> mode(topic, group.name()).byLease());
    }

    private RequestMode mode(String topic, String group) {
        StateKey<RequestMode> key = MODES.key(topic, group);
        RequestMode value = broker.catalog().table().get(key);
        if (value == null) { // the mode may have been set before this shard was added
            value = broker.metadataShard()
                    .map(shard -> shard.catalog().table().get(key))
                    .orElse(null);
        }
        return value == null ? RequestMode.BY_OFFSET : value;
    }

    private static RejectedException illegal(String detail) {
        return new RejectedException(ErrorCode.ILLEGAL, detail);
    }
}
