package io.ternmq.kafka.group;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.AssignedPartition;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.coordinator.GroupReply;
import io.ternmq.coordinator.GroupRequest.DescribeCoordinated;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.RenewIncremental;
import io.ternmq.coordinator.GroupSnapshot;
import io.ternmq.coordinator.IncrementalMember;
import io.ternmq.coordinator.RenewedMember;
import io.ternmq.kafka.api.ConsumerGroupDescribeApi;
import io.ternmq.kafka.api.ConsumerGroupDescribeApi.AssignedTopic;
import io.ternmq.kafka.api.ConsumerGroupDescribeApi.Group;
import io.ternmq.kafka.api.ConsumerGroupHeartbeatApi;
import io.ternmq.kafka.api.ConsumerGroupHeartbeatApi.OwnedTopic;
import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.member.GroupState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Serves and describes groups with the protocol of KIP-848. */
final class IncrementalGroupHandlers {
    private static final byte CLASSIC_MEMBER_TYPE = 0;
    private static final byte CONSUMER_MEMBER_TYPE = 1;

    private final CoordinatedGroups groups;

    IncrementalGroupHandlers(CoordinatedGroups groups) {
        this.groups = groups;
    }

    void heartbeat(
            ConsumerGroupHeartbeatApi.Request request, KafkaExchange<ConsumerGroupHeartbeatApi.Response> exchange) {
        List<String> topics = request.subscribedTopicNames();
        List<OwnedTopic> owned = request.topicPartitions();
        var renew = new RenewIncremental(
                NameEscaping.escapeGroup(request.groupId()),
                new MemberRef(request.memberId(), request.instanceId()),
                request.memberEpoch(),
                request.rebalanceTimeoutMs(),
                request.rackId(),
                request.serverAssignor(),
                topics == null
                        ? null
                        : topics.stream()
                                .map(NameEscaping::escape)
                                .distinct()
                                .sorted()
                                .toList(),
                request.subscribedTopicRegex(),
                owned == null ? null : byTopicId(owned));
        groups.call(exchange.connection(), renew, GroupReplies.respond(exchange, IncrementalGroupHandlers::response));
    }

    private static Map<String, Set<Integer>> byTopicId(List<OwnedTopic> owned) {
        Map<String, Set<Integer>> all = new HashMap<>();
        owned.forEach(topic -> all.computeIfAbsent(topic.topicId().toString(), id -> new HashSet<>())
                .addAll(topic.partitions()));
        return all;
    }

    private static ConsumerGroupHeartbeatApi.Response response(GroupReply<RenewedMember> reply) {
        RenewedMember member = reply.value();
        if (member == null) {
            return new ConsumerGroupHeartbeatApi.Response(
                    0, GroupReplies.error(reply.error()), reply.detail(), null, 0, 0, null);
        }
        Set<AssignedPartition> assigned = member.assignment();
        var assignment = assigned == null
                ? null
                : new ConsumerGroupHeartbeatApi.Assignment(byTopic(assigned).topicPartitions().stream()
                        .map(topic -> new OwnedTopic(topic.topicId(), topic.partitions()))
                        .toList());
        return new ConsumerGroupHeartbeatApi.Response(
                0, KafkaError.NONE, null, member.memberId(), member.epoch(), member.intervalMs(), assignment);
    }

    void describe(ConsumerGroupDescribeApi.Request request, KafkaExchange<ConsumerGroupDescribeApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        GroupReplies.<String, Group>inTurn(
                client,
                GroupReplies.distinct(request.groupIds()),
                (id, result) -> groups.call(
                        client,
                        new DescribeCoordinated(NameEscaping.escapeGroup(id)),
                        reply -> result.accept(
                                described(id, reply, client.principal(), request.includeAuthorizedOperations()))),
                all -> exchange.respond(new ConsumerGroupDescribeApi.Response(0, all)));
    }

    private static Group described(
            String id, GroupReply<GroupSnapshot> reply, Principal principal, boolean withOperations) {
        GroupSnapshot group = reply.value();
        if (group == null) {
            return failed(id, GroupReplies.error(reply.error()), reply.detail());
        }
        GroupState state = group.state();
        if (state.type() != GroupState.Type.INCREMENTAL) {
            return failed(id, KafkaError.GROUP_ID_NOT_FOUND, "the group '" + id + "' is a classic group");
        }
        if (!group.members().stream()
                .flatMap(member -> member.partitions().keySet().stream())
                .allMatch(principal::mayViewTopic)) {
            return failed(
                    id, KafkaError.TOPIC_AUTHORIZATION_FAILED, "the group consumes topics that the user may not see");
        }
        return new Group(
                KafkaError.NONE,
                null,
                id,
                state.phase().label(),
                state.epoch(),
                state.epoch(),
                state.protocol(),
                group.members().stream()
                        .map(member -> described((IncrementalMember) member))
                        .toList(),
                GroupReplies.operations(principal, NameEscaping.escapeGroup(id), withOperations));
    }

    private static Group failed(String id, KafkaError error, String message) {
        return new Group(error, message, id, "", 0, 0, "", List.of(), MetadataApi.OPERATIONS_OMITTED);
    }

    private static ConsumerGroupDescribeApi.Member described(IncrementalMember member) {
        IncrementalMember.Wish wish = member.wish();
        return new ConsumerGroupDescribeApi.Member(
                member.identity().id(),
                member.identity().instanceId(),
                wish.rack().isEmpty() ? null : wish.rack(),
                member.ownership().epoch(),
                member.identity().clientId(),
                GroupReplies.host(member.identity()),
                wish.topics().stream().map(NameEscaping::unescape).toList(),
                wish.regex().isEmpty() ? null : wish.regex(),
                byTopic(member.ownership().assigned()),
                byTopic(member.target()),
                member.classic() == null ? CONSUMER_MEMBER_TYPE : CLASSIC_MEMBER_TYPE);
    }

    private static ConsumerGroupDescribeApi.Assignment byTopic(Set<AssignedPartition> partitions) {
        return new ConsumerGroupDescribeApi.Assignment(AssignedPartition.byTopic(partitions).stream()
                .map(ofTopic -> new AssignedTopic(
                        UUID.fromString(ofTopic.get(0).topicId()),
                        NameEscaping.unescape(ofTopic.get(0).topic()),
                        ofTopic.stream().map(AssignedPartition::number).toList()))
                .toList());
    }
}
