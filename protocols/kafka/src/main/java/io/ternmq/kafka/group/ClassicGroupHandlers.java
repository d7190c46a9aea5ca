package io.ternmq.kafka.group;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.ClassicMember.Protocol;
import io.ternmq.coordinator.ClassicMember.Share;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupRequest.JoinClassic;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.RemoveMembers;
import io.ternmq.coordinator.GroupRequest.RenewClassic;
import io.ternmq.coordinator.GroupRequest.SyncClassic;
import io.ternmq.coordinator.JoinedGeneration;
import io.ternmq.coordinator.SyncedGroup;
import io.ternmq.kafka.api.HeartbeatApi;
import io.ternmq.kafka.api.JoinGroupApi;
import io.ternmq.kafka.api.LeaveGroupApi;
import io.ternmq.kafka.api.SyncGroupApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.protocol.member.GroupState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Serves the members of classic groups. */
final class ClassicGroupHandlers {
    // The first versions with a feature.
    private static final int JOIN_CONFIRMS_ID = 4;
    private static final int JOIN_SKIPS_ASSIGNMENT = 9;
    private static final int LEAVE_HAS_MEMBERS = 3;

    /** Larger assignments are not worth reading, because the coordinator rejects them. */
    private static final int PARSED_BYTES_MAX = CoordinatedGroups.METADATA_BYTES_MAX;

    private final CoordinatedGroups groups;

    ClassicGroupHandlers(CoordinatedGroups groups) {
        this.groups = groups;
    }

    void join(JoinGroupApi.Request request, KafkaExchange<JoinGroupApi.Response> exchange) {
        boolean isConsumer = request.protocolType().equals(GroupState.CONSUMER)
                && !request.protocols().isEmpty();
        var join = new JoinClassic(
                NameEscaping.escapeGroup(request.groupId()),
                new MemberRef(request.memberId(), request.groupInstanceId()),
                request.sessionTimeoutMs(),
                request.rebalanceTimeoutMs(),
                request.protocolType(),
                request.protocols().stream()
                        .map(offered -> new Protocol(offered.name(), offered.metadata()))
                        .toList(),
                isConsumer ? ConsumerProtocol.topics(request.protocols().get(0).metadata()) : List.of(),
                exchange.version() >= JOIN_CONFIRMS_ID,
                exchange.version() >= JOIN_SKIPS_ASSIGNMENT);
        String memberId = request.memberId();
        groups.call(exchange.connection(), join, GroupReplies.respond(exchange, reply -> {
            JoinedGeneration joined = Objects.requireNonNullElse(reply.value(), JoinedGeneration.without(memberId));
            boolean isJoined = reply.error() == GroupError.NONE;
            return new JoinGroupApi.Response(
                    0,
                    GroupReplies.error(reply.error()),
                    joined.generation(),
                    isJoined ? joined.protocolType() : null,
                    isJoined ? joined.protocol() : null,
                    joined.leader(),
                    joined.skipsAssignment(),
                    joined.memberId(),
                    joined.members().stream()
                            .map(member -> new JoinGroupApi.Member(member.id(), member.instanceId(), member.metadata()))
                            .toList());
        }));
    }

    void sync(SyncGroupApi.Request request, KafkaExchange<SyncGroupApi.Response> exchange) {
        boolean mayBeConsumer =
                request.protocolType() == null || request.protocolType().equals(GroupState.CONSUMER);
        Map<String, Share> shares = new HashMap<>();
        int unparsedBytes = PARSED_BYTES_MAX;
        for (SyncGroupApi.Assignment each : request.assignments()) {
            unparsedBytes -= each.assignment().length;
            Map<String, List<Integer>> partitions =
                    mayBeConsumer && unparsedBytes >= 0 ? ConsumerProtocol.partitions(each.assignment()) : Map.of();
            shares.put(each.memberId(), new Share(each.assignment(), partitions));
        }
        var sync = new SyncClassic(
                NameEscaping.escapeGroup(request.groupId()),
                new MemberRef(request.memberId(), request.groupInstanceId()),
                request.generationId(),
                request.protocolType(),
                request.protocolName(),
                shares);
        groups.call(exchange.connection(), sync, GroupReplies.respond(exchange, reply -> {
            SyncedGroup synced = reply.value();
            return synced == null
                    ? new SyncGroupApi.Response(0, GroupReplies.error(reply.error()), null, null, new byte[0])
                    : new SyncGroupApi.Response(
                            0, KafkaError.NONE, synced.protocolType(), synced.protocol(), synced.assignment());
        }));
    }

    void heartbeat(HeartbeatApi.Request request, KafkaExchange<HeartbeatApi.Response> exchange) {
        var renew = new RenewClassic(
                NameEscaping.escapeGroup(request.groupId()),
                new MemberRef(request.memberId(), request.groupInstanceId()),
                request.generationId());
        groups.call(
                exchange.connection(),
                renew,
                GroupReplies.respond(
                        exchange, reply -> new HeartbeatApi.Response(0, GroupReplies.error(reply.error()))));
    }

    void leave(LeaveGroupApi.Request request, KafkaExchange<LeaveGroupApi.Response> exchange) {
        boolean hasMembers = exchange.version() >= LEAVE_HAS_MEMBERS;
        List<MemberRef> members = hasMembers
                ? request.members().stream()
                        .map(each -> new MemberRef(each.memberId(), each.groupInstanceId()))
                        .toList()
                : List.of(new MemberRef(request.memberId(), null));
        var remove = new RemoveMembers(NameEscaping.escapeGroup(request.groupId()), members);
        groups.call(exchange.connection(), remove, GroupReplies.respond(exchange, reply -> {
            List<GroupError> errors = Objects.requireNonNullElse(reply.value(), List.of());
            return new LeaveGroupApi.Response(
                    0,
                    GroupReplies.error(hasMembers || errors.isEmpty() ? reply.error() : errors.get(0)),
                    IntStream.range(0, errors.size())
                            .mapToObj(i -> new LeaveGroupApi.Left(
                                    members.get(i).id(),
                                    members.get(i).instanceId(),
                                    GroupReplies.error(errors.get(i))))
                            .toList());
        }));
    }
}
