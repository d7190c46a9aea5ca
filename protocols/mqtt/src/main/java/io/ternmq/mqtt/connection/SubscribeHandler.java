package io.ternmq.mqtt.connection;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.request.Callback;
import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.SubscriptionRequest;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.node.pubsub.MqttRecords;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.shard.command.RejectedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Handles SUBSCRIBE and UNSUBSCRIBE. */
final class SubscribeHandler {
    private final MqttConnections mqttConnections;
    private final MqttConnection client;

    SubscribeHandler(MqttConnections mqttConnections, MqttConnection client) {
        this.mqttConnections = mqttConnections;
        this.client = client;
    }

    private record FilterError(int code, String text) {}

    void subscribe(MqttSession mqttSession, MqttSubscribeMessage packet) {
        int packetId = packet.variableHeader().messageId();
        int identifier =
                packet.idAndPropertiesVariableHeader().properties().getProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER)
                                instanceof IntegerProperty given
                        ? given.value()
                        : 0;
        List<MqttTopicSubscription> requested = packet.payload().topicSubscriptions();
        List<Integer> codes = new ArrayList<>();
        List<SubscriptionRequest> accepted = new ArrayList<>();
        String[] text = {""};
        for (MqttTopicSubscription each : requested) {
            FilterError error = validateFilter(each.topicFilter());
            codes.add(error == null ? grantedQos(each) : error.code);
            if (error == null) {
                accepted.add(toRequest(each, identifier));
            } else {
                text[0] = error.text;
            }
        }
        mqttConnections.subscribing().subscribe(mqttSession, accepted, new Callback<>() {
            @Override
            public void onSuccess(List<String> rejections) {
                int next = 0;
                for (int i = 0; i < codes.size(); i++) {
                    String rejection = codes.get(i) < ReasonCode.UNSPECIFIED ? rejections.get(next++) : "";
                    if (!rejection.isEmpty()) {
                        codes.set(i, ReasonCode.QUOTA_EXCEEDED);
                        text[0] = rejection;
                    }
                }
                client.presence().renew(mqttSession);
                client.reply(Packets.subAck(packetId, codes, client.reason(text[0], codes.size()), client.isV5()));
                mqttSession.pump();
                client.resume();
            }

            /**
             * Disconnects, because the client's and the server's view of the subscriptions would otherwise diverge.
             */
            @Override
            public void onRejected(RejectedException why) {
                client.end(why);
            }

            @Override
            public void onUnknown(String detail) {
                client.close();
            }
        });
    }

    /**
     * Returns the QoS to grant. Shared subscriptions are capped at QoS 1, because with QoS 2 a message in flight to a
     * member that never reconnects could not be given to another member.
     */
    private static int grantedQos(MqttTopicSubscription each) {
        int qos = each.qualityOfService().value();
        return each.topicFilter().startsWith(SharedFilter.PREFIX) ? Math.min(1, qos) : qos;
    }

    private static SubscriptionRequest toRequest(MqttTopicSubscription each, int identifier) {
        MqttSubscriptionOption option = each.option();
        SubscriptionRequest.RetainHandling retainHandling = switch (option.retainHandling()) {
            case SEND_AT_SUBSCRIBE -> SubscriptionRequest.RetainHandling.ALWAYS;
            case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> SubscriptionRequest.RetainHandling.WHEN_NEW;
            case DONT_SEND_AT_SUBSCRIBE -> SubscriptionRequest.RetainHandling.NEVER;
        };
        return new SubscriptionRequest(
                each.topicFilter(),
                option.qos().value(),
                option.isNoLocal(),
                option.isRetainAsPublished(),
                retainHandling,
                identifier);
    }

    /** Returns why the filter is rejected, or null if it is allowed. */
    private @Nullable FilterError validateFilter(String text) {
        boolean isShared = text.startsWith(SharedFilter.PREFIX);
        String problem = isShared ? SharedFilter.validate(text) : TopicFilter.validate(text);
        if (problem == null && isShared) {
            problem = SharedFilter.of(text).problem(mqttConnections.pubSub().mapping());
        }
        if (problem != null) {
            return new FilterError(ReasonCode.FILTER_INVALID, problem);
        }
        if (!isShared && text.startsWith("$")) {
            return new FilterError(
                    ReasonCode.FILTER_INVALID,
                    "filter: '" + text + "' (expected: none with $, the server has no such topics)");
        }
        Principal principal = client.principal();
        if (isShared && !principal.mayReceive(SharedFilter.of(text).group())) {
            return new FilterError(
                    ReasonCode.NOT_AUTHORIZED,
                    "the user may not be a member of the group '"
                            + SharedFilter.of(text).group() + "'");
        }
        String topic = (isShared ? SharedFilter.of(text).filter() : TopicFilter.of(text)).brokerTopic();
        if (topic == null) {
            return principal.isAuthenticated() ? null : new FilterError(ReasonCode.NOT_AUTHORIZED, "not authenticated");
        }
        // A member of a shared subscription takes messages away from the others, so it must be permitted all of them.
        boolean isPermitted = isShared
                ? principal.mayReceivePublished(
                        topic, SharedFilter.of(text).filter().toString(), client.id())
                : principal.mayReceiveWithoutGroup(topic) || principal.mayReceiveSome(text, client.id());
        if (!MqttRecords.isForApplications(topic) || !isPermitted) {
            return new FilterError(
                    ReasonCode.NOT_AUTHORIZED, "the user may not receive from the topic '" + topic + "'");
        }
        return null;
    }

    void unsubscribe(MqttSession mqttSession, MqttUnsubscribeMessage packet) {
        int packetId = packet.variableHeader().messageId();
        mqttConnections.subscribing().unsubscribe(mqttSession, packet.payload().topics(), new Callback<>() {
            @Override
            public void onSuccess(List<Boolean> existed) {
                List<Short> codes = new ArrayList<>(Collections.nCopies(existed.size(), (short) ReasonCode.SUCCESS));
                for (int i = 0; i < codes.size(); i++) {
                    if (!existed.get(i)) {
                        codes.set(i, (short) ReasonCode.NO_SUBSCRIPTION);
                    }
                }
                client.presence().renew(mqttSession);
                client.reply(Packets.unsubAck(packetId, codes));
                client.resume();
            }

            @Override
            public void onRejected(RejectedException rejection) {
                client.end(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                client.close();
            }
        });
    }
}
