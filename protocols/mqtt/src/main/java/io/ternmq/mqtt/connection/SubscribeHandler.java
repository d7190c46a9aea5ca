package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.SubscriptionRequest;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

final class SubscribeHandler {
    private final MqttConnections connections;
    private final MqttConnection client;

    SubscribeHandler(MqttConnections connections, MqttConnection client) {
        this.connections = connections;
        this.client = client;
    }

    private record FilterError(int code, String text) {}

    void subscribe(MqttSession session, ClientPacket.Subscribe packet) {
        List<Integer> codes = new ArrayList<>();
        List<SubscriptionRequest> accepted = new ArrayList<>();
        String[] text = {""};
        for (SubscriptionRequest each : packet.requests()) {
            FilterError error = validateFilter(each.filter());
            codes.add(error == null ? grantedQos(each) : error.code);
            if (error == null) {
                accepted.add(each);
            } else {
                text[0] = error.text;
            }
        }
        List<String> sysRetained = sysFiltersForRetained(session, accepted);
        connections.subscribing().subscribe(session, accepted, orDisconnect(rejections -> {
            int next = 0;
            for (int i = 0; i < codes.size(); i++) {
                String rejection = codes.get(i) < ReasonCode.UNSPECIFIED ? rejections.get(next++) : "";
                if (!rejection.isEmpty()) {
                    codes.set(i, ReasonCode.QUOTA_EXCEEDED);
                    text[0] = rejection;
                }
            }
            if (!text[0].isEmpty()) {
                connections.warn("filter", "Rejected a subscription of the MQTT client '" + client.id() + "'", text[0]);
            }
            client.presence().renew(session);
            client.reply(Packets.filterResults(client.options(), PacketType.SUBACK, packet.packetId(), codes, text[0]));
            if (accepted.stream().anyMatch(each -> SysTopics.covers(each.filter()))) {
                connections.sys().update(client, session.systemSubscriptions());
                connections.sys().sendRetained(client, sysRetained);
            }
            session.pump();
            client.resume();
        }));
    }

    /**
     * Returns the QoS to grant. Shared subscriptions are capped at QoS 1. QoS 2 would forbid redelivering a message to
     * another member, even if the first member never reconnects.
     */
    private static int grantedQos(SubscriptionRequest request) {
        return request.filter().startsWith(SharedFilter.PREFIX) ? Math.min(1, request.qos()) : request.qos();
    }

    /**
     * Returns those requested {@code $SYS} filters whose Retain Handling asks for the current values. Call before
     * subscribing.
     */
    private static List<String> sysFiltersForRetained(MqttSession session, List<SubscriptionRequest> requests) {
        List<SubscriptionRequest> requested = requests.stream()
                .filter(each -> SysTopics.covers(each.filter()))
                .toList();
        if (requested.isEmpty()) {
            return List.of();
        }
        Set<String> known = new HashSet<>();
        session.systemSubscriptions().forEach(each -> known.add(each.filter()));
        return requested.stream()
                .filter(each -> switch (each.retainHandling()) {
                    case ALWAYS -> true;
                    case WHEN_NEW -> !known.contains(each.filter());
                    case NEVER -> false;
                })
                .map(SubscriptionRequest::filter)
                .toList();
    }

    /** Returns why the filter is rejected, or null if it is allowed. */
    private @Nullable FilterError validateFilter(String text) {
        boolean isShared = text.startsWith(SharedFilter.PREFIX);
        String problem = connections.limits().levelsProblem("filter", text, isShared ? 2 : 0);
        if (problem == null) {
            problem = isShared ? SharedFilter.validate(text) : TopicFilter.validate(text);
        }
        if (problem != null) {
            return new FilterError(ReasonCode.FILTER_INVALID, problem);
        }
        return isShared ? validateShared(text) : validatePlain(text);
    }

    private @Nullable FilterError validatePlain(String text) {
        Principal user = client.principal();
        if (SysTopics.covers(text)) {
            return require(
                    user.mayRead() || user.mayReceiveSome(text, client.id()),
                    "the user may not receive '" + text + "'; that needs the role reader, or a grant on it");
        }
        if (text.startsWith("$")) {
            return reserved(text);
        }
        String topic = TopicFilter.of(text).brokerTopic();
        boolean isPermitted = user.maySubscribe(topic, text, client.id());
        return topic == null ? require(isPermitted, "not authenticated") : requireTopic(isPermitted, topic);
    }

    private @Nullable FilterError validateShared(String text) {
        SharedFilter shared = SharedFilter.of(text);
        String filter = shared.filter().toString();
        String problem = shared.problem(connections.pubSub().mapping());
        if (problem != null) { // MQTT 3 has no reason strings
            connections.warn(
                    "shared filter", "Rejected a subscription of the MQTT client '" + client.id() + "'", problem);
            return new FilterError(ReasonCode.FILTER_INVALID, problem);
        }
        if (SysTopics.covers(filter)) {
            return reserved(text);
        }
        Principal user = client.principal();
        if (!user.mayReceive(shared.group())) {
            return new FilterError(
                    ReasonCode.NOT_AUTHORIZED, "the user may not be a member of the group '" + shared.group() + "'");
        }
        // A shared subscriber takes messages away from the other members, so it needs permission for every message that
        // the filter matches.
        String topic = shared.filter().brokerTopic();
        return topic == null
                ? require(
                        user.mayReceivePublished("", filter, client.id()),
                        "the user may not receive all of '" + text + "'")
                : requireTopic(user.mayReceivePublished(topic, filter, client.id()), topic);
    }

    private static FilterError reserved(String text) {
        return new FilterError(
                ReasonCode.FILTER_INVALID,
                "filter: '" + text + "' (expected: no first level with $, other than an unshared $SYS)");
    }

    private static @Nullable FilterError requireTopic(boolean isPermitted, String topic) {
        return require(
                isPermitted && MqttRecords.isForApplications(topic),
                "the user may not receive from the topic '" + topic + "'");
    }

    private static @Nullable FilterError require(boolean isPermitted, String denial) {
        return isPermitted ? null : new FilterError(ReasonCode.NOT_AUTHORIZED, denial);
    }

    void unsubscribe(MqttSession session, ClientPacket.Unsubscribe packet) {
        connections.subscribing().unsubscribe(session, packet.filters(), orDisconnect(existed -> {
            List<Integer> codes = existed.stream()
                    .map(each -> each ? ReasonCode.SUCCESS : ReasonCode.NO_SUBSCRIPTION)
                    .toList();
            if (packet.filters().stream().anyMatch(SysTopics::covers)) {
                connections.sys().update(client, session.systemSubscriptions());
            }
            client.presence().renew(session);
            client.reply(Packets.filterResults(client.options(), PacketType.UNSUBACK, packet.packetId(), codes, ""));
            client.resume();
        }));
    }

    /**
     * Returns a callback that disconnects on failure, so that client and server never disagree on the subscriptions.
     */
    private <T> Callback<T> orDisconnect(Consumer<T> succeeded) {
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                succeeded.accept(result);
            }

            @Override
            public void onRejected(RejectedException rejection) {
                client.end(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                client.close();
            }
        };
    }
}
