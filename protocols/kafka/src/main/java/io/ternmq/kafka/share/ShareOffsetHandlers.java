package io.ternmq.kafka.share;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupOffset;
import io.ternmq.coordinator.GroupReply;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.kafka.api.AlterShareGroupOffsetsApi;
import io.ternmq.kafka.api.DeleteShareGroupOffsetsApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.group.GroupReplies;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.messaging.TopicPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sets and deletes the offsets of share groups, which ends their leases and pending retries. */
final class ShareOffsetHandlers {
    private static final int NO_EPOCH = -1;
    private static final String NOT_EMPTY = "the group has members; stop them first";

    private final CoordinatedGroups groups;
    private final KafkaTopics topics;
    private final ShareMembers members;

    ShareOffsetHandlers(CoordinatedGroups groups, KafkaTopics topics, ShareMembers members) {
        this.groups = groups;
        this.topics = topics;
        this.members = members;
    }

    void alter(AlterShareGroupOffsetsApi.Request request, KafkaExchange<AlterShareGroupOffsetsApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        String group = NameEscaping.escapeGroup(request.groupId());
        List<GroupOffset> offsets = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new GroupOffset(
                                NameEscaping.escape(topic.topicName()),
                                partition.partitionIndex(),
                                partition.startOffset(),
                                NO_EPOCH,
                                "")))
                .toList();
        if (client.principal().mayReceive(group) && members.isActive(group)) {
            exchange.respond(
                    new AlterShareGroupOffsetsApi.Response(0, KafkaError.NON_EMPTY_GROUP, NOT_EMPTY, List.of()));
        } else if (offsets.stream().anyMatch(offset -> offset.offset() < 0)) {
            exchange.respond(new AlterShareGroupOffsetsApi.Response(
                    0, KafkaError.INVALID_REQUEST, "start offset: negative (expected: 0 or more)", List.of()));
        } else {
            groups.commit(
                    client,
                    group,
                    new MemberRef("", null),
                    NO_EPOCH,
                    offsets,
                    GroupReplies.respond(exchange, reply -> altered(client, request, reply)));
        }
    }

    private AlterShareGroupOffsetsApi.Response altered(
            KafkaConnection client, AlterShareGroupOffsetsApi.Request request, GroupReply<List<GroupError>> reply) {
        List<GroupError> outcomes = reply.value();
        if (outcomes == null) {
            boolean hasMembers = reply.error() == GroupError.UNKNOWN_MEMBER_ID;
            return new AlterShareGroupOffsetsApi.Response(
                    0,
                    hasMembers ? KafkaError.NON_EMPTY_GROUP : GroupReplies.error(reply.error()),
                    hasMembers ? NOT_EMPTY : reply.detail(),
                    List.of());
        }
        Iterator<GroupError> errors = outcomes.iterator();
        List<AlterShareGroupOffsetsApi.TopicResult> results = new ArrayList<>();
        for (AlterShareGroupOffsetsApi.TopicOffsets topic : request.topics()) {
            List<AlterShareGroupOffsetsApi.PartitionResult> partitions = new ArrayList<>();
            topic.partitions()
                    .forEach(partition -> partitions.add(new AlterShareGroupOffsetsApi.PartitionResult(
                            partition.partitionIndex(), GroupReplies.error(errors.next()), null)));
            results.add(new AlterShareGroupOffsetsApi.TopicResult(
                    topic.topicName(), ShareIds.topic(visible(client, topic.topicName())), partitions));
        }
        return new AlterShareGroupOffsetsApi.Response(0, KafkaError.NONE, null, results);
    }

    void delete(
            DeleteShareGroupOffsetsApi.Request request, KafkaExchange<DeleteShareGroupOffsetsApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        String group = NameEscaping.escapeGroup(request.groupId());
        if (client.principal().mayDeleteGroup(group) && members.isActive(group)) {
            exchange.respond(
                    new DeleteShareGroupOffsetsApi.Response(0, KafkaError.NON_EMPTY_GROUP, NOT_EMPTY, List.of()));
            return;
        }
        Collection<String> names = GroupReplies.distinct(request.topics().stream()
                .map(DeleteShareGroupOffsetsApi.WantedTopic::topicName)
                .toList());
        List<GroupOffset> partitions = new ArrayList<>();
        for (String name : names) {
            TopicPartitions topic = visible(client, name);
            // one partition of a missing topic yields the topic's error
            IntStream.range(0, topic == null ? 1 : topic.count())
                    .forEach(number -> partitions.add(GroupOffset.none(NameEscaping.escape(name), number)));
        }
        groups.deleteOffsets(client, group, partitions, GroupReplies.respond(exchange, reply -> {
            List<GroupError> outcomes = reply.value();
            if (outcomes == null) {
                return new DeleteShareGroupOffsetsApi.Response(
                        0, GroupReplies.error(reply.error()), reply.detail(), List.of());
            }
            Map<String, GroupError> errors = new HashMap<>();
            IntStream.range(0, outcomes.size())
                    .filter(i -> outcomes.get(i) != GroupError.NONE)
                    .forEach(i -> errors.put(partitions.get(i).topic(), outcomes.get(i)));
            return new DeleteShareGroupOffsetsApi.Response(
                    0,
                    KafkaError.NONE,
                    null,
                    names.stream()
                            .map(name -> new DeleteShareGroupOffsetsApi.TopicResult(
                                    name,
                                    ShareIds.topic(visible(client, name)),
                                    GroupReplies.error(errors.getOrDefault(NameEscaping.escape(name), GroupError.NONE)),
                                    null))
                            .toList());
        }));
    }

    private @Nullable TopicPartitions visible(KafkaConnection client, String name) {
        return client.principal().mayViewTopic(NameEscaping.escape(name)) ? topics.find(name) : null;
    }
}
