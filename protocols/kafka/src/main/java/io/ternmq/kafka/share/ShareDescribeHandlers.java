package io.ternmq.kafka.share;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupOffset;
import io.ternmq.coordinator.GroupReply;
import io.ternmq.coordinator.GroupRequest.DescribeCoordinated;
import io.ternmq.coordinator.GroupSnapshot;
import io.ternmq.kafka.api.DescribeShareGroupOffsetsApi;
import io.ternmq.kafka.api.DescribeShareGroupOffsetsApi.GroupResult;
import io.ternmq.kafka.api.DescribeShareGroupOffsetsApi.PartitionResult;
import io.ternmq.kafka.api.DescribeShareGroupOffsetsApi.TopicResult;
import io.ternmq.kafka.api.DescribeShareGroupOffsetsApi.WantedGroup;
import io.ternmq.kafka.api.DescribeShareGroupOffsetsApi.WantedTopic;
import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.kafka.api.ShareGroupDescribeApi;
import io.ternmq.kafka.api.ShareGroupDescribeApi.AssignedTopic;
import io.ternmq.kafka.api.ShareGroupDescribeApi.Assignment;
import io.ternmq.kafka.api.ShareGroupDescribeApi.DescribedGroup;
import io.ternmq.kafka.api.ShareGroupDescribeApi.DescribedMember;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.group.GroupReplies;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.kafka.share.ShareMembers.ShareMember;
import io.ternmq.node.messaging.FindOffset;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Describes share groups and their offsets. Any group without members of another kind counts as a share group. */
final class ShareDescribeHandlers {
    private static final int NONE = -1;
    private static final String ASSIGNOR = "simple";

    private final Messaging messaging;
    private final CoordinatedGroups groups;
    private final KafkaTopics topics;
    private final ShareMembers members;

    ShareDescribeHandlers(Messaging messaging, CoordinatedGroups groups, KafkaTopics topics, ShareMembers members) {
        this.messaging = messaging;
        this.groups = groups;
        this.topics = topics;
        this.members = members;
    }

    void describeGroups(ShareGroupDescribeApi.Request request, KafkaExchange<ShareGroupDescribeApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        GroupReplies.<String, DescribedGroup>inTurn(
                client,
                GroupReplies.distinct(request.groupIds()),
                (id, result) -> groups.call(
                        client,
                        new DescribeCoordinated(NameEscaping.escapeGroup(id)),
                        reply -> result.accept(
                                described(client.principal(), id, reply, request.includeAuthorizedOperations()))),
                all -> exchange.respond(new ShareGroupDescribeApi.Response(0, all)));
    }

    private DescribedGroup described(
            Principal principal, String id, GroupReply<GroupSnapshot> reply, boolean withOperations) {
        String group = NameEscaping.escapeGroup(id);
        List<ShareMember> active = members.of(group);
        GroupSnapshot stored = reply.value();
        // A group is created by its first fetch, which may follow its first heartbeat.
        boolean isNew = reply.error() == GroupError.GROUP_ID_NOT_FOUND && !active.isEmpty();
        if (stored == null && !isNew) {
            return failed(id, GroupReplies.error(reply.error()), reply.detail());
        }
        if (stored != null && !stored.members().isEmpty()) {
            return failed(id, KafkaError.GROUP_ID_NOT_FOUND, "the group '" + id + "' is not a share group");
        }
        if (!active.stream()
                .flatMap(member -> member.subscription().stream())
                .map(NameEscaping::escape)
                .allMatch(principal::mayViewTopic)) {
            return failed(id, KafkaError.TOPIC_AUTHORIZATION_FAILED, "no right on one of the group's topics");
        }
        int epoch = active.stream().mapToInt(ShareMember::epoch).max().orElse(0);
        return new DescribedGroup(
                KafkaError.NONE,
                null,
                id,
                active.isEmpty() ? "Empty" : "Stable",
                epoch,
                epoch,
                ASSIGNOR,
                active.stream().map(ShareDescribeHandlers::described).toList(),
                GroupReplies.operations(principal, group, withOperations));
    }

    private static DescribedMember described(ShareMember member) {
        List<AssignedTopic> assigned = member.assignment().stream()
                .map(topic -> new AssignedTopic(
                        topic.id(), KafkaTopics.kafkaName(topic), ShareHeartbeatHandler.partitions(topic)))
                .toList();
        return new DescribedMember(
                member.id(),
                null,
                member.epoch(),
                member.clientId(),
                member.host(),
                member.subscription(),
                new Assignment(assigned));
    }

    private static DescribedGroup failed(String id, KafkaError error, String message) {
        return new DescribedGroup(error, message, id, "", 0, 0, "", List.of(), MetadataApi.OPERATIONS_OMITTED);
    }

    void describeOffsets(
            DescribeShareGroupOffsetsApi.Request request,
            KafkaExchange<DescribeShareGroupOffsetsApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        Map<String, WantedGroup> distinct = new LinkedHashMap<>();
        request.groups().forEach(group -> distinct.putIfAbsent(NameEscaping.escapeGroup(group.groupId()), group));
        GroupReplies.<WantedGroup, GroupResult>inTurn(
                client,
                distinct.values(),
                (wanted, result) -> describeOffsets(client, wanted, result),
                all -> exchange.respond(new DescribeShareGroupOffsetsApi.Response(0, all)));
    }

    private void describeOffsets(KafkaConnection client, WantedGroup wanted, Consumer<GroupResult> result) {
        groups.fetchOffsets(client, NameEscaping.escapeGroup(wanted.groupId()), null, false, reply -> {
            List<GroupOffset> found = reply.value();
            if (found == null) {
                result.accept(new GroupResult(
                        wanted.groupId(), List.of(), GroupReplies.error(reply.error()), reply.detail()));
                return;
            }
            Map<String, Map<Integer, Long>> offsets = new TreeMap<>();
            found.forEach(each -> offsets.computeIfAbsent(each.topic(), absent -> new TreeMap<>())
                    .put(each.partition(), each.offset()));
            List<WantedTopic> wantedTopics = Objects.requireNonNullElseGet(
                    wanted.topics(),
                    () -> offsets.entrySet().stream()
                            .filter(topic -> !Names.isRetryTopic(topic.getKey()))
                            .map(topic -> new WantedTopic(
                                    NameEscaping.unescape(topic.getKey()),
                                    List.copyOf(topic.getValue().keySet())))
                            .toList());
            GroupReplies.<WantedTopic, TopicResult>inTurn(
                    client,
                    wantedTopics,
                    (topic, next) -> describeTopic(
                            client,
                            topic,
                            offsets.getOrDefault(NameEscaping.escape(topic.topicName()), Map.of()),
                            next),
                    all -> result.accept(new GroupResult(wanted.groupId(), all, KafkaError.NONE, null)));
        });
    }

    private void describeTopic(
            KafkaConnection client, WantedTopic wanted, Map<Integer, Long> offsets, Consumer<TopicResult> result) {
        boolean isVisible = client.principal().mayViewTopic(NameEscaping.escape(wanted.topicName()));
        TopicPartitions topic = isVisible ? topics.find(wanted.topicName()) : null;
        GroupReplies.<Integer, PartitionResult>inTurn(
                client,
                wanted.partitions(),
                (partition, next) -> {
                    Long offset = offsets.get(partition);
                    if (topic == null || offset == null) {
                        next.accept(new PartitionResult(
                                partition,
                                NONE,
                                NONE,
                                NONE,
                                isVisible ? KafkaError.NONE : KafkaError.TOPIC_AUTHORIZATION_FAILED,
                                null));
                        return;
                    }
                    messaging.findOffset(
                            client,
                            topic.shard(partition),
                            new FindOffset(topic.name(), topic.queue(partition), FindOffset.Target.END, 0),
                            Callback.of(
                                    end -> next.accept(new PartitionResult(
                                            partition,
                                            offset,
                                            NONE,
                                            Math.max(0, end.offset() - offset),
                                            KafkaError.NONE,
                                            null)),
                                    failure -> next.accept(new PartitionResult(
                                            partition, offset, NONE, NONE, KafkaError.NONE, null))));
                },
                all -> result.accept(new TopicResult(wanted.topicName(), ShareIds.topic(topic), all)));
    }
}
