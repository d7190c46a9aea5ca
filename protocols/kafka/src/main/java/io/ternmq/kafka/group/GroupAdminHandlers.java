package io.ternmq.kafka.group;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.coordinator.ClassicMember;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupReply;
import io.ternmq.coordinator.GroupRequest.DescribeCoordinated;
import io.ternmq.coordinator.GroupRequest.ListCoordinated;
import io.ternmq.coordinator.GroupSnapshot;
import io.ternmq.kafka.api.DeleteGroupsApi;
import io.ternmq.kafka.api.DescribeGroupsApi;
import io.ternmq.kafka.api.ListGroupsApi;
import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.protocol.member.GroupState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lists, describes and deletes groups. */
final class GroupAdminHandlers {
    /** Earlier versions of DescribeGroups report a missing group as a dead one. */
    private static final int REPORTS_MISSING_GROUP = 6;

    private final CoordinatedGroups groups;
    private final AdminEntry admin;
    private final KafkaBrokers brokers;
    private final Predicate<String> hasShareMembers;

    GroupAdminHandlers(
            CoordinatedGroups groups, AdminEntry admin, KafkaBrokers brokers, Predicate<String> hasShareMembers) {
        this.hasShareMembers = hasShareMembers;
        this.groups = groups;
        this.admin = admin;
        this.brokers = brokers;
    }

    /** Clients ask every broker and join the lists, so only one broker lists the groups. */
    void list(ListGroupsApi.Request request, KafkaExchange<ListGroupsApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        if (brokers.controller(client).id() != brokers.own(client).id()) {
            exchange.respond(new ListGroupsApi.Response(0, KafkaError.NONE, List.of()));
            return;
        }
        Predicate<String> states = filter(request.statesFilter());
        Predicate<String> types = filter(request.typesFilter());
        groups.call(
                client,
                new ListCoordinated(),
                GroupReplies.respond(
                        exchange,
                        reply -> new ListGroupsApi.Response(
                                0,
                                GroupReplies.error(reply.error()),
                                Objects.requireNonNullElse(reply.value(), Map.<String, GroupState>of())
                                        .entrySet()
                                        .stream()
                                        .map(group -> listed(group.getKey(), group.getValue(), types))
                                        .filter(group ->
                                                states.test(group.groupState()) && types.test(group.groupType()))
                                        .toList())));
    }

    private static Predicate<String> filter(List<String> wanted) {
        Set<String> names =
                wanted.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
        return name -> names.isEmpty() || names.contains(name.toLowerCase(Locale.ROOT));
    }

    /**
     * A group that no member has joined at the coordinator has no type, so it also matches a search for share groups.
     */
    private ListGroupsApi.Group listed(String name, GroupState state, Predicate<String> types) {
        boolean isShared = state.phase() == GroupState.Phase.EMPTY && hasShareMembers.test(name);
        if (isShared || (state.protocolType().isEmpty() && !types.test("classic"))) {
            return new ListGroupsApi.Group(NameEscaping.groupId(name), "share", isShared ? "Stable" : "Empty", "share");
        }
        return new ListGroupsApi.Group(
                NameEscaping.groupId(name),
                state.protocolType(),
                state.phase().label(),
                state.type().label());
    }

    void describe(DescribeGroupsApi.Request request, KafkaExchange<DescribeGroupsApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        GroupReplies.<String, DescribeGroupsApi.Group>inTurn(
                client,
                GroupReplies.distinct(request.groups()),
                (id, result) -> groups.call(client, new DescribeCoordinated(NameEscaping.escapeGroup(id)), reply -> {
                    GroupSnapshot group = reply.value();
                    result.accept(
                            group != null && group.state().type() == GroupState.Type.CLASSIC
                                    ? described(
                                            id,
                                            group,
                                            GroupReplies.operations(
                                                    client.principal(),
                                                    NameEscaping.escapeGroup(id),
                                                    request.includeAuthorizedOperations()))
                                    : missing(id, reply, exchange.version()));
                }),
                all -> exchange.respond(new DescribeGroupsApi.Response(0, all)));
    }

    private static DescribeGroupsApi.Group described(String id, GroupSnapshot group, int operations) {
        GroupState state = group.state();
        boolean isStable = state.phase() == GroupState.Phase.STABLE;
        List<DescribeGroupsApi.Member> members = group.members().stream()
                .map(ClassicMember.class::cast)
                .map(member -> new DescribeGroupsApi.Member(
                        member.identity().id(),
                        member.identity().instanceId(),
                        member.identity().clientId(),
                        GroupReplies.host(member.identity()),
                        isStable ? member.metadata(state.protocol()) : new byte[0],
                        isStable ? member.share().assignment() : new byte[0]))
                .toList();
        return new DescribeGroupsApi.Group(
                KafkaError.NONE,
                null,
                id,
                state.phase().label(),
                state.protocolType(),
                isStable ? state.protocol() : "",
                members,
                operations);
    }

    private static DescribeGroupsApi.Group missing(String id, GroupReply<GroupSnapshot> reply, int version) {
        boolean isOtherType = reply.error() == GroupError.NONE;
        KafkaError error = isOtherType ? KafkaError.GROUP_ID_NOT_FOUND : GroupReplies.error(reply.error());
        boolean isDead = error == KafkaError.GROUP_ID_NOT_FOUND;
        return new DescribeGroupsApi.Group(
                isDead && version < REPORTS_MISSING_GROUP ? KafkaError.NONE : error,
                isOtherType ? "the group '" + id + "' is not a classic group" : reply.detail(),
                id,
                isDead ? "Dead" : "",
                "",
                "",
                List.of(),
                MetadataApi.OPERATIONS_OMITTED);
    }

    void delete(DeleteGroupsApi.Request request, KafkaExchange<DeleteGroupsApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        GroupReplies.<String, DeleteGroupsApi.Result>inTurn(
                client,
                GroupReplies.distinct(request.groupsNames()),
                (id, result) -> delete(
                        client,
                        NameEscaping.escapeGroup(id),
                        error -> result.accept(new DeleteGroupsApi.Result(id, error))),
                all -> exchange.respond(new DeleteGroupsApi.Response(0, all)));
    }

    private void delete(KafkaConnection client, String group, Consumer<KafkaError> result) {
        if (!client.principal().mayDeleteGroup(group)) {
            result.accept(KafkaError.GROUP_AUTHORIZATION_FAILED);
            return;
        }
        String user = client.principal().name();
        var caller = new AdminCaller(client.principal(), client.address(), user.isEmpty() ? "kafka" : user);
        groups.call(client, new DescribeCoordinated(group), reply -> {
            if (reply.error() != GroupError.NONE) {
                result.accept(GroupReplies.error(reply.error()));
                return;
            }
            var _ = admin.submit(caller, server -> deleteIfEmpty(server, group))
                    .whenCompleteAsync(
                            (error, failure) -> result.accept(failure == null ? error : errorOf(client, failure)),
                            client.callerLoop());
        });
    }

    /** Counts the members of all protocols. */
    private static KafkaError deleteIfEmpty(ServerAdmin admin, String group) {
        if (!admin.members().ofGroup(group).isEmpty()) {
            return KafkaError.NON_EMPTY_GROUP;
        }
        return admin.groups().remove(group, true) ? KafkaError.NONE : KafkaError.GROUP_ID_NOT_FOUND;
    }

    private static KafkaError errorOf(KafkaConnection client, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        client.warn("delete group", "cannot delete a group: " + cause);
        if (!(cause instanceof AdminException rejection)) {
            return KafkaError.UNKNOWN_SERVER_ERROR;
        }
        return switch (rejection.kind()) {
            case NOT_FOUND -> KafkaError.GROUP_ID_NOT_FOUND;
            case FORBIDDEN -> KafkaError.GROUP_AUTHORIZATION_FAILED;
            case INVALID -> KafkaError.INVALID_REQUEST;
            default -> KafkaError.COORDINATOR_NOT_AVAILABLE;
        };
    }
}
