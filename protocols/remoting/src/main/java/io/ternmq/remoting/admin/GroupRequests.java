package io.ternmq.remoting.admin;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.body.AssignmentBodies;
import io.ternmq.remoting.body.ConsumerEnumNames;
import io.ternmq.remoting.body.GroupRow;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.SubscriptionJson;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RemotingContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Handles admin requests for consumer and producer groups and their members. */
public final class GroupRequests {
    /**
     * A placeholder for the table version that RocketMQ brokers exchange. Clients require the field but ignore its
     * value.
     */
    static final JsonBody NO_VERSION =
            JsonObjectBody.of("counter", 0).with("stateVersion", 0).with("timestamp", 0);

    private final RemotingContext context;
    private final AdminExchanges admin;

    public GroupRequests(RemotingContext context, AdminExchanges admin) {
        this.context = context;
        this.admin = admin;
    }

    public void put(Exchange exchange, RemotingFrame request) {
        put(exchange, List.of(GroupRow.parse(request.body())));
    }

    public void putAll(Exchange exchange, RemotingFrame request) {
        put(exchange, GroupRow.parseList(request.body()));
    }

    /** Applies the settings of each group in order. The first rejection becomes the response. */
    private void put(Exchange exchange, List<GroupRow> rows) {
        admin.updateServer(exchange, server -> {
            GroupAdmin groups = admin.port().definitions(server).groups();
            rows.forEach(row -> groups.replace(settings(row, AdminExchanges.find(() -> groups.settings(row.name())))));
        });
    }

    private static GroupAdmin.Settings settings(GroupRow row, GroupAdmin.@Nullable Settings existing) {
        Map<String, String> attributes = existing == null ? Map.of() : existing.attributes();
        GroupAdmin.Backoff retryPolicy = existing == null ? GroupAdmin.Backoff.CLASSIC : existing.retryDelays();
        return new GroupAdmin.Settings(
                row.name(),
                row.consumeEnabled(),
                row.broadcastEnabled(),
                row.ordered(),
                row.retryQueues(),
                row.retryMax(),
                row.notifyMembers(),
                AttributeChanges.apply(attributes, row.attributes()),
                row.retryPolicy() == null ? retryPolicy : row.retryPolicy());
    }

    /** Deletes a group if it exists. */
    public void delete(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("groupName");
        boolean withOffsets = request.getBoolean("cleanOffset", request.getBoolean("removeOffset", false));
        admin.updateServer(
                exchange, server -> admin.port().definitions(server).groups().remove(group, withOffsets));
    }

    public void get(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        admin.query(exchange, shard -> GroupRow.of(shard.groups().settings(group)));
    }

    public void list(Exchange exchange, RemotingFrame request) {
        admin.query(exchange, shard -> {
            Map<String, JsonBody> groups = new LinkedHashMap<>();
            shard.groups().allSettings().forEach(group -> groups.put(group.name(), GroupRow.of(group)));
            return JsonObjectBody.of("dataVersion", NO_VERSION)
                    .with("forbiddenTable", Map.of())
                    .with("subscriptionGroupTable", groups);
        });
    }

    /** Stores the mode in which a group consumes a topic. */
    public void setMode(Exchange exchange, RemotingFrame request) {
        AssignmentBodies.Mode body = AssignmentBodies.mode(request.body());
        MemberAdmin.Mode mode = switch (body.mode()) {
            case "POP" -> MemberAdmin.Mode.LEASE;
            case "PULL" -> MemberAdmin.Mode.OFFSET;
            default ->
                throw new RejectedException(ErrorCode.ILLEGAL, "mode: '" + body.mode() + "' (expected: PULL or POP)");
        };
        admin.update(exchange, shard -> shard.members().setMode(body.group(), body.topic(), mode, body.sharedCount()));
    }

    public void consumersOfTopic(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        admin.queryDiagnostics(exchange, shard -> JsonObjectBody.of("groupList", shard.groupsOf(topic)));
    }

    public void topicsOfGroup(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        admin.queryDiagnostics(
                exchange,
                shard -> JsonObjectBody.of("brokerAddr", context.address())
                        .with("topicList", new TreeSet<>(shard.committedTopics(group))));
    }

    public void subscription(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        String topic = request.getRequired("topic");
        exchange.connection().principal().requireViewGroup(group);
        TopicSubscription found = context.members().subscription(group, topic);
        exchange.succeed(JsonObjectBody.of("group", group)
                .with("subscriptionData", found == null ? null : SubscriptionJson.of(found))
                .with("topic", topic));
    }

    /** Lists the client ids of a group's consumers, for client-side rebalancing. */
    public void consumerIds(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("consumerGroup");
        exchange.connection().principal().requireViewGroup(name);
        List<Member> members = context.members().consumers(name);
        if (members.isEmpty()) {
            exchange.respond(ResponseCode.SYSTEM_ERROR, "no consumer of the group '" + name + "' is online");
            return;
        }
        List<String> ids = context.members().sharingIds(name);
        if (exchange.connection().mergedShardCount() > 0
                && !ids.contains(exchange.connection().id())) {
            exchange.connection()
                    .warn(
                            "standby",
                            "The consumer " + exchange.connection().id() + " of the group '" + name
                                    + "' gets no queues: it is too old to tell the shards behind external.address "
                                    + "apart, and the group has other members; upgrade to RocketMQ's Java client 4.9.5 or 5.1, or newer");
        }
        exchange.succeed(JsonObjectBody.of("consumerIdList", ids)
                .with("subscriptions", request.getBoolean("withSubscriptions", false) ? subscriptionSets(name) : null));
    }

    private List<JsonBody> subscriptionSets(String group) {
        List<JsonBody> sets = new ArrayList<>();
        context.members()
                .forEachSubscriptionSet(
                        group,
                        (subscriptions, clientIds) -> sets.add(JsonObjectBody.of("clientIds", clientIds)
                                .with(
                                        "topics",
                                        subscriptions.stream()
                                                .map(each -> JsonObjectBody.of("topic", each.topic())
                                                        .with("expressionType", each.expressionType())
                                                        .with("subString", each.expression()))
                                                .toList())));
        return sets;
    }

    public void consumers(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("consumerGroup");
        exchange.connection().principal().requireViewGroup(name);
        List<Member> members = context.members().consumers(name);
        ConsumerKind kind = context.members().kind(name);
        if (kind == null || members.isEmpty()) {
            exchange.respond(ResponseCode.CONSUMER_NOT_ONLINE, "no consumer of the group '" + name + "' is online");
            return;
        }
        Map<String, JsonBody> subscriptions = new LinkedHashMap<>();
        context.members()
                .subscriptions(name)
                .forEach(each -> subscriptions.put(each.topic(), SubscriptionJson.of(each)));
        exchange.succeed(JsonObjectBody.of("connectionSet", connections(members))
                .with("consumeFromWhere", ConsumerEnumNames.of(kind.start()))
                .with("consumeType", ConsumerEnumNames.of(kind.fetch()))
                .with("messageModel", kind.sharing().name())
                .with("subscriptionTable", subscriptions));
    }

    public void producers(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("producerGroup");
        List<Member> members = context.members().producers(name);
        if (members.isEmpty()) {
            exchange.respond(ResponseCode.SYSTEM_ERROR, "no producer of the group '" + name + "' is online");
        } else {
            exchange.succeed(JsonObjectBody.of("connectionSet", connections(members)));
        }
    }

    private static List<JsonObjectBody> connections(List<Member> members) {
        return members.stream()
                .map(member -> JsonObjectBody.of(
                                "clientAddr", member.connection().remoteAddress())
                        .with("clientId", member.clientId())
                        .with("language", member.language())
                        .with("version", member.version()))
                .toList();
    }

    public void allProducers(Exchange exchange, RemotingFrame request) {
        long nowMs = context.clock().time();
        Map<String, List<JsonObjectBody>> groups = new LinkedHashMap<>();
        context.members()
                .producerGroups()
                .forEach((group, members) -> groups.put(
                        group,
                        members.stream()
                                .map(member -> JsonObjectBody.of("clientId", member.clientId())
                                        .with("language", member.language())
                                        .with("lastUpdateTimestamp", nowMs)
                                        .with("remoteIP", member.connection().remoteAddress())
                                        .with("version", member.version()))
                                .toList()));
        exchange.succeed(JsonObjectBody.of("data", groups));
    }
}
