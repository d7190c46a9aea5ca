package io.ternmq.remoting.admin;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.RetryPolicy;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Subscription;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.ConsumerWords;
import io.ternmq.remoting.body.GroupRow;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.body.SubscriptionJson;
import io.ternmq.remoting.connection.Exchange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Handles admin requests for consumer and producer groups and their members. */
public final class GroupRequests {
    /**
     * A placeholder for the table version that RocketMQ brokers exchange. Clients require the field but ignore its
     * value.
     */
    static final JsonBody NO_VERSION =
            JsonObject.of("counter", 0).with("stateVersion", 0).with("timestamp", 0);

    private final BrokerAccess access;

    public GroupRequests(BrokerAccess access) {
        this.access = access;
    }

    /** Creates or updates a group. */
    public void put(Exchange exchange, RemotingFrame request) {
        put(exchange, List.of(GroupRow.parse(request.body())));
    }

    public void putAll(Exchange exchange, RemotingFrame request) {
        put(exchange, GroupRow.parseList(request.body()));
    }

    /** Applies the rows in order; the first rejection becomes the response. */
    private void put(Exchange exchange, List<GroupRow> rows) {
        access.change(
                exchange,
                desk -> rows.forEach(row -> {
                    GroupConfig unused = desk.groups().put(config(row));
                }));
    }

    private GroupConfig config(GroupRow row) {
        GroupConfig known = access.catalog().group(row.name());
        Map<String, String> attributes = known == null ? Map.of() : known.attributes();
        RetryPolicy retryPolicy = known == null ? RetryPolicy.CLASSIC : known.retryPolicy();
        return new GroupConfig(
                row.name(),
                row.consumeEnabled(),
                row.broadcastEnabled(),
                row.ordered(),
                row.retryQueues(),
                row.retryMax(),
                row.notifyMembers(),
                Attributes.change(attributes, row.attributes()),
                row.retryPolicy() == null ? retryPolicy : row.retryPolicy());
    }

    /** Deletes a group if it exists. */
    public void delete(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("groupName");
        boolean withProgress = request.getBoolean("cleanOffset", request.getBoolean("removeOffset", false));
        access.change(exchange, desk -> {
            boolean unused = desk.groups().remove(group, withProgress);
        });
    }

    public void show(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        access.show(exchange, desk -> GroupRow.of(desk.groups().config(group)));
    }

    public void showAll(Exchange exchange, RemotingFrame request) {
        access.show(exchange, desk -> {
            Map<String, JsonBody> groups = new LinkedHashMap<>();
            desk.groups().configs().forEach(group -> groups.put(group.name(), GroupRow.of(group)));
            return JsonObject.of("dataVersion", NO_VERSION)
                    .with("forbiddenTable", Map.of())
                    .with("subscriptionGroupTable", groups);
        });
    }

    /** Lists the groups that consume a topic. */
    public void consumersOfTopic(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        access.show(
                exchange, desk -> JsonObject.of("groupList", desk.consumption().groups(topic)));
    }

    /** Lists the topics that a group consumes. */
    public void topicsOfGroup(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        access.show(
                exchange,
                desk -> JsonObject.of("brokerAddr", access.identity().address())
                        .with("topicList", new TreeSet<>(desk.consumption().topics(group))));
    }

    public void subscription(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        String topic = request.getRequired("topic");
        exchange.connection().principal().toSeeGroup(group);
        Subscription found = access.membership().subscription(group, topic);
        exchange.succeed(JsonObject.of("group", group)
                .with("subscriptionData", found == null ? null : SubscriptionJson.of(found))
                .with("topic", topic));
    }

    /** Lists the client ids of a group's consumers, for client-side rebalancing. */
    public void consumerIds(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("consumerGroup");
        exchange.connection().principal().toSeeGroup(name);
        ConsumerGroupView group = access.membership().consumers(name);
        if (group == null) {
            exchange.answer(ResponseCode.SYSTEM_ERROR, "no consumer of the group '" + name + "' is online");
            return;
        }
        exchange.succeed(JsonObject.of(
                "consumerIdList",
                group.members().stream()
                        .map(Member::clientId)
                        .distinct()
                        .sorted()
                        .toList()));
    }

    public void consumers(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("consumerGroup");
        exchange.connection().principal().toSeeGroup(name);
        ConsumerGroupView group = access.membership().consumers(name);
        if (group == null) {
            exchange.answer(ResponseCode.CONSUMER_NOT_ONLINE, "no consumer of the group '" + name + "' is online");
            return;
        }
        Map<String, JsonBody> subscriptions = new LinkedHashMap<>();
        group.subscriptions().forEach(each -> subscriptions.put(each.topic(), SubscriptionJson.of(each)));
        exchange.succeed(JsonObject.of("connectionSet", connections(group.members()))
                .with("consumeFromWhere", ConsumerWords.of(group.kind().start()))
                .with("consumeType", ConsumerWords.of(group.kind().fetch()))
                .with("messageModel", ConsumerWords.of(group.kind().sharing()))
                .with("subscriptionTable", subscriptions));
    }

    public void producers(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("producerGroup");
        List<Member> members = access.membership().producers(name);
        if (members.isEmpty()) {
            exchange.answer(ResponseCode.SYSTEM_ERROR, "no producer of the group '" + name + "' is online");
        } else {
            exchange.succeed(JsonObject.of("connectionSet", connections(members)));
        }
    }

    private static List<JsonObject> connections(List<Member> members) {
        return members.stream()
                .map(member -> JsonObject.of("clientAddr", member.connection().remoteAddress())
                        .with("clientId", member.clientId())
                        .with("language", member.language())
                        .with("version", member.version()))
                .toList();
    }

    public void allProducers(Exchange exchange, RemotingFrame request) {
        long nowMs = access.clock().time();
        Map<String, List<JsonObject>> groups = new LinkedHashMap<>();
        access.membership()
                .producerGroups()
                .forEach((group, members) -> groups.put(
                        group,
                        members.stream()
                                .map(member -> JsonObject.of("clientId", member.clientId())
                                        .with("language", member.language())
                                        .with("lastUpdateTimestamp", nowMs)
                                        .with("remoteIP", member.connection().remoteAddress())
                                        .with("version", member.version()))
                                .toList()));
        exchange.succeed(JsonObject.of("data", groups));
    }
}
