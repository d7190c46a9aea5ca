package io.ternmq.kafka.group;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupOffset;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.kafka.api.OffsetCommitApi;
import io.ternmq.kafka.api.OffsetCommitApi.PartitionResult;
import io.ternmq.kafka.api.OffsetCommitApi.TopicResult;
import io.ternmq.kafka.api.OffsetDeleteApi;
import io.ternmq.kafka.api.OffsetFetchApi;
import io.ternmq.kafka.api.OffsetFetchApi.GroupOffsets;
import io.ternmq.kafka.api.OffsetFetchApi.PartitionOffset;
import io.ternmq.kafka.api.OffsetFetchApi.TopicOffsets;
import io.ternmq.kafka.api.OffsetFetchApi.WantedGroup;
import io.ternmq.kafka.api.OffsetFetchApi.WantedTopic;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Commits, reads and deletes the offsets of groups. */
final class GroupOffsetHandlers {
    // The first versions of OffsetFetch with a feature.
    private static final int HAS_GROUP_ERROR = 2;
    private static final int HAS_GROUPS = 8;

    private final CoordinatedGroups groups;

    GroupOffsetHandlers(CoordinatedGroups groups) {
        this.groups = groups;
    }

    void commit(OffsetCommitApi.Request request, KafkaExchange<OffsetCommitApi.Response> exchange) {
        List<GroupOffset> offsets = OffsetCommits.offsets(request.topics());
        groups.commit(
                exchange.connection(),
                NameEscaping.escapeGroup(request.groupId()),
                new MemberRef(request.memberId(), request.groupInstanceId()),
                request.generationIdOrMemberEpoch(),
                offsets,
                GroupReplies.respond(exchange, reply -> {
                    Iterator<GroupError> errors = Objects.requireNonNullElse(
                                    reply.value(), Collections.nCopies(offsets.size(), reply.error()))
                            .iterator();
                    return new OffsetCommitApi.Response(
                            0, OffsetCommits.results(request.topics(), () -> GroupReplies.error(errors.next())));
                }));
    }

    void delete(OffsetDeleteApi.Request request, KafkaExchange<OffsetDeleteApi.Response> exchange) {
        List<GroupOffset> partitions = new ArrayList<>();
        for (OffsetDeleteApi.WantedTopic topic : request.topics()) {
            String name = NameEscaping.escape(topic.name());
            topic.partitions().forEach(each -> partitions.add(GroupOffset.none(name, each.partitionIndex())));
        }
        groups.deleteOffsets(
                exchange.connection(),
                NameEscaping.escapeGroup(request.groupId()),
                partitions,
                GroupReplies.respond(exchange, reply -> {
                    List<GroupError> outcomes = reply.value();
                    if (outcomes == null) {
                        return new OffsetDeleteApi.Response(GroupReplies.error(reply.error()), 0, List.of());
                    }
                    Iterator<GroupError> errors = outcomes.iterator();
                    return new OffsetDeleteApi.Response(
                            KafkaError.NONE,
                            0,
                            request.topics().stream()
                                    .map(topic -> result(
                                            topic.name(),
                                            topic.partitions().stream()
                                                    .map(OffsetDeleteApi.WantedPartition::partitionIndex),
                                            errors))
                                    .toList());
                }));
    }

    private static TopicResult result(String topic, Stream<Integer> partitions, Iterator<GroupError> errors) {
        return new TopicResult(
                topic,
                partitions
                        .map(partition -> new PartitionResult(partition, GroupReplies.error(errors.next())))
                        .toList());
    }

    void fetch(OffsetFetchApi.Request request, KafkaExchange<OffsetFetchApi.Response> exchange) {
        List<WantedGroup> wanted = exchange.version() >= HAS_GROUPS
                ? request.groups()
                : List.of(new WantedGroup(request.groupId(), null, -1, request.topics()));
        Map<String, WantedGroup> distinct = new LinkedHashMap<>();
        wanted.forEach(group -> distinct.putIfAbsent(NameEscaping.escapeGroup(group.groupId()), group));
        GroupReplies.<WantedGroup, GroupOffsets>inTurn(
                exchange.connection(),
                distinct.values(),
                (group, result) -> fetch(exchange, group, request.requireStable(), result),
                all -> exchange.respond(
                        exchange.version() >= HAS_GROUPS
                                ? new OffsetFetchApi.Response(0, List.of(), KafkaError.NONE, all)
                                : new OffsetFetchApi.Response(
                                        0, all.get(0).topics(), all.get(0).errorCode(), List.of())));
    }

    private void fetch(
            KafkaExchange<?> exchange, WantedGroup group, boolean requiresStable, Consumer<GroupOffsets> result) {
        Map<String, Set<Integer>> wanted = group.topics() == null ? null : byTopic(group.topics());
        KafkaConnection client = exchange.connection();
        groups.fetchOffsets(client, NameEscaping.escapeGroup(group.groupId()), wanted, requiresStable, reply -> {
            // librdkafka does not repeat this request after COORDINATOR_NOT_AVAILABLE, and then never reads its
            // partitions.
            KafkaError error = reply.error() == GroupError.COORDINATOR_NOT_AVAILABLE
                    ? KafkaError.COORDINATOR_LOAD_IN_PROGRESS
                    : GroupReplies.error(reply.error());
            Map<String, Map<Integer, GroupOffset>> found = new TreeMap<>();
            Objects.requireNonNullElse(reply.value(), List.<GroupOffset>of())
                    .forEach(offset -> found.computeIfAbsent(offset.topic(), topic -> new TreeMap<>())
                            .put(offset.partition(), offset));
            List<TopicOffsets> topics = new ArrayList<>();
            if (wanted == null) {
                found.forEach(
                        (topic, offsets) -> topics.add(offsets(topic, offsets.keySet(), offsets, KafkaError.NONE)));
            } else if (error == KafkaError.NONE || exchange.version() < HAS_GROUP_ERROR) {
                wanted.forEach((topic, partitions) -> topics.add(offsets(
                        topic,
                        partitions,
                        found.getOrDefault(topic, Map.of()),
                        client.principal().mayViewTopic(topic) ? error : KafkaError.TOPIC_AUTHORIZATION_FAILED)));
            }
            result.accept(new GroupOffsets(group.groupId(), topics, error));
        });
    }

    private static Map<String, Set<Integer>> byTopic(List<WantedTopic> topics) {
        Map<String, Set<Integer>> all = new LinkedHashMap<>();
        topics.forEach(topic -> all.computeIfAbsent(NameEscaping.escape(topic.name()), name -> new LinkedHashSet<>())
                .addAll(topic.partitionIndexes()));
        return all;
    }

    private static TopicOffsets offsets(
            String topic, Set<Integer> partitions, Map<Integer, GroupOffset> found, KafkaError error) {
        return new TopicOffsets(
                NameEscaping.unescape(topic),
                partitions.stream()
                        .map(partition -> found.getOrDefault(partition, GroupOffset.none(topic, partition)))
                        .map(each -> each.isUnstable()
                                ? new PartitionOffset(each.partition(), -1, -1, "", KafkaError.UNSTABLE_OFFSET_COMMIT)
                                : new PartitionOffset(
                                        each.partition(), each.offset(), each.leaderEpoch(), each.metadata(), error))
                        .toList());
    }
}
