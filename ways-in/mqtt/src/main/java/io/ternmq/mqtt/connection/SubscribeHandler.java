package io.ternmq.mqtt.connection;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import io.ternmq.mqtt.session.Session;
import io.ternmq.mqtt.session.Wanted;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.mqtt.topic.TopicFilter;
import io.ternmq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Handles SUBSCRIBE and UNSUBSCRIBE. */
final class SubscribeHandler {
    private final Connections connections;
    private final ClientConnection client;

    SubscribeHandler(Connections connections, ClientConnection client) {
        this.connections = connections;
        this.client = client;
    }

    private record Obstacle(int code, String text) {}

    void subscribe(Session session, MqttSubscribeMessage packet) {
        int packetId = packet.variableHeader().messageId();
        int identifier =
                packet.idAndPropertiesVariableHeader().properties().getProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER)
                                instanceof IntegerProperty given
                        ? given.value()
                        : 0;
        List<MqttTopicSubscription> asked = packet.payload().topicSubscriptions();
        List<Integer> codes = new ArrayList<>();
        List<Wanted> wanted = new ArrayList<>();
        String[] text = {""};
        for (MqttTopicSubscription each : asked) {
            Obstacle obstacle = obstacle(each.topicFilter());
            codes.add(obstacle == null ? granted(each) : obstacle.code);
            if (obstacle == null) {
                wanted.add(wanted(each, identifier));
            } else {
                text[0] = obstacle.text;
            }
        }
        connections.subscribing().subscribe(session, wanted, new Answer<>() {
            @Override
            public void done(List<String> rejections) {
                int next = 0;
                for (int i = 0; i < codes.size(); i++) {
                    String rejection = codes.get(i) < ReasonCode.UNSPECIFIED ? rejections.get(next++) : "";
                    if (!rejection.isEmpty()) {
                        codes.set(i, ReasonCode.QUOTA_EXCEEDED);
                        text[0] = rejection;
                    }
                }
                client.presence().renew(session);
                client.answer(
                        Packets.subscribed(packetId, codes, client.reason(text[0], codes.size()), client.isFive()));
                session.pump();
                client.goOn();
            }

            /**
             * Disconnects, because the client's and the server's view of the subscriptions would otherwise diverge.
             */
            @Override
            public void refused(RefusedException why) {
                client.end(why);
            }

            @Override
            public void unknown(String detail) {
                client.close();
            }
        });
    }

    /**
     * Caps shared subscriptions at QoS 1. With QoS 2, a member that never reconnects would withhold its message from
     * the group.
     */
    private static int granted(MqttTopicSubscription each) {
        int qos = each.qualityOfService().value();
        return each.topicFilter().startsWith(SharedFilter.PREFIX) ? Math.min(1, qos) : qos;
    }

    private static Wanted wanted(MqttTopicSubscription each, int identifier) {
        MqttSubscriptionOption option = each.option();
        Wanted.Kept kept = switch (option.retainHandling()) {
            case SEND_AT_SUBSCRIBE -> Wanted.Kept.ALWAYS;
            case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> Wanted.Kept.WHEN_NEW;
            case DONT_SEND_AT_SUBSCRIBE -> Wanted.Kept.NEVER;
        };
        return new Wanted(
                each.topicFilter(),
                option.qos().value(),
                option.isNoLocal(),
                option.isRetainAsPublished(),
                kept,
                identifier);
    }

    /** Returns why the filter is rejected, or null if it is allowed. */
    private @Nullable Obstacle obstacle(String text) {
        boolean isShared = text.startsWith(SharedFilter.PREFIX);
        String problem = isShared ? SharedFilter.problem(text) : TopicFilter.problem(text);
        if (problem != null) {
            return new Obstacle(ReasonCode.FILTER_INVALID, problem);
        }
        if (!isShared && text.startsWith("$")) {
            return new Obstacle(
                    ReasonCode.FILTER_INVALID,
                    "filter: '" + text + "' (expected: none with $, the server has no such topics)");
        }
        Principal who = client.principal();
        if (isShared && !who.mayReceive(SharedFilter.of(text).group())) {
            return new Obstacle(
                    ReasonCode.NOT_AUTHORIZED,
                    "the user may not be a member of the group '"
                            + SharedFilter.of(text).group() + "'");
        }
        String topic = (isShared ? SharedFilter.of(text).filter() : TopicFilter.of(text)).queueTopic();
        if (topic == null) {
            return who.isKnown() ? null : new Obstacle(ReasonCode.NOT_AUTHORIZED, "not authenticated");
        }
        if (!TopicName.isForApplications(topic) || !who.mayReceiveAlone(topic)) {
            return new Obstacle(ReasonCode.NOT_AUTHORIZED, "the user may not receive from the topic '" + topic + "'");
        }
        return null;
    }

    void unsubscribe(Session session, MqttUnsubscribeMessage packet) {
        int packetId = packet.variableHeader().messageId();
        connections.subscribing().unsubscribe(session, packet.payload().topics(), new Answer<>() {
            @Override
            public void done(List<Boolean> known) {
                List<Short> codes = new ArrayList<>(Collections.nCopies(known.size(), (short) ReasonCode.SUCCESS));
                for (int i = 0; i < codes.size(); i++) {
                    if (!known.get(i)) {
                        codes.set(i, (short) ReasonCode.NO_SUBSCRIPTION);
                    }
                }
                client.presence().renew(session);
                client.answer(Packets.unsubscribed(packetId, codes));
                client.goOn();
            }

            @Override
            public void refused(RefusedException why) {
                client.end(why);
            }

            @Override
            public void unknown(String detail) {
                client.close();
            }
        });
    }
}
