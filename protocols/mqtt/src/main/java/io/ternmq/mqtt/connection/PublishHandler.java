package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.ternmq.broker.request.Callback;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.PublishService;
import io.ternmq.node.pubsub.MqttRecords;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.MemoryUse;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Handles one client's PUBLISH and PUBREL packets and acknowledges them according to their QoS. */
final class PublishHandler {
    private static final int EXACTLY_ONCE = 2;
    private static final int ALIAS_HEAP_BYTES = 100;

    private final MqttConnections mqttConnections;
    private final MqttConnection client;

    private final Map<Integer, String> aliases = new HashMap<>();
    /**
     * The QoS 2 packet ids that are being processed. A retransmitted packet with one of these ids is ignored, because
     * the response to the original also answers it.
     */
    private final Set<Integer> inFlightIds = new HashSet<>();

    /** Keeps acknowledgements in PUBLISH order, even if a later packet is rejected immediately. */
    private final Queue<Acknowledgement> acknowledgements = new ArrayDeque<>(0);

    private static final class Acknowledgement {
        private @Nullable Runnable send;
    }

    PublishHandler(MqttConnections mqttConnections, MqttConnection client) {
        this.mqttConnections = mqttConnections;
        this.client = client;
    }

    /**
     * Handles a PUBLISH.
     *
     * @param heapBytes charged until the message is stored
     */
    void publish(MqttSession mqttSession, MqttPublishMessage packet, long heapBytes) {
        String topic = resolveTopic(packet);
        if (topic == null) {
            return;
        }
        int qos = packet.fixedHeader().qosLevel().value();
        int packetId = packet.variableHeader().packetId();
        TopicName target = TopicName.of(topic);
        String problem = TopicName.validate(topic);
        if (problem == null && (topic.charAt(0) == '$' || !MqttRecords.isForApplications(target.topic()))) {
            problem = "topic: '" + topic + "' (expected: not a system topic)";
        }
        client.presence().published(mqttSession);
        if (problem != null) {
            client.publishStarted(heapBytes);
            complete(
                    enqueueAcknowledgement(),
                    rejectAction(qos, packetId, ReasonCode.TOPIC_INVALID, problem),
                    heapBytes);
        } else if (qos != EXACTLY_ONCE || inFlightIds.add(packetId)) {
            store(mqttSession, packet, topic, heapBytes);
        }
    }

    private Acknowledgement enqueueAcknowledgement() {
        Acknowledgement next = new Acknowledgement();
        acknowledgements.add(next);
        return next;
    }

    /**
     * Completes an acknowledgement.
     *
     * @param send writes the acknowledgement; it runs once the acknowledgements of all earlier PUBLISH packets are
     *     written
     */
    private void complete(Acknowledgement acknowledgement, Runnable send, long heapBytes) {
        acknowledgement.send = () -> {
            send.run();
            client.publishCompleted(heapBytes);
        };
        for (Acknowledgement first = acknowledgements.peek();
                first != null && first.send != null;
                first = acknowledgements.peek()) {
            acknowledgements.remove();
            first.send.run();
        }
    }

    /** Resolves the topic name or alias. Returns null after closing the connection if the alias cannot be used. */
    private @Nullable String resolveTopic(MqttPublishMessage packet) {
        String topic = packet.variableHeader().topicName();
        if (!(packet.variableHeader().properties().getProperty(MqttProperties.TOPIC_ALIAS)
                instanceof IntegerProperty alias)) {
            return topic;
        }
        int number = alias.value();
        int numberMax = mqttConnections.limits().topicAliasesMax();
        String resolved = topic.isEmpty() ? aliases.get(number) : topic;
        if (number < 1 || number > numberMax || resolved == null) {
            String expected = numberMax == 0 ? "none" : "1.." + numberMax + ", with a name the first time";
            client.end(ReasonCode.TOPIC_ALIAS_INVALID, "topic alias: " + number + " (expected: " + expected + ")");
            return null;
        }
        if (!client.aliasCharge().tryAdd(aliasBytes(resolved) - aliasBytes(aliases.get(number)))) {
            client.end(
                    ReasonCode.QUOTA_EXCEEDED,
                    mqttConnections.pubSub().memory().reportRejection(MemoryUse.SUBSCRIPTIONS));
            return null;
        }
        aliases.put(number, resolved);
        return resolved;
    }

    private static long aliasBytes(@Nullable String topic) {
        return topic == null ? 0 : ALIAS_HEAP_BYTES + (long) Character.BYTES * topic.length();
    }

    private void store(MqttSession mqttSession, MqttPublishMessage packet, String topic, long heapBytes) {
        int qos = packet.fixedHeader().qosLevel().value();
        int packetId = packet.variableHeader().packetId();
        byte[] payload = ByteBufUtil.getBytes(packet.payload());
        PublishContent content = new PublishContent(
                topic,
                payload,
                qos,
                packet.fixedHeader().isRetain(),
                packet.variableHeader().properties());
        // If this message creates its topic, packet processing is suspended until the message is stored, so that later
        // messages cannot overtake it.
        boolean isFirst = mqttConnections.publishing().mayCreateTopic(topic);
        client.publishStarted(heapBytes);
        Acknowledgement acknowledgement = enqueueAcknowledgement();
        if (isFirst) {
            client.suspend(0);
        }
        mqttConnections
                .publishing()
                .publish(
                        new PublishService.Sender(mqttSession, client.principal(), client.address(), false),
                        content,
                        qos == EXACTLY_ONCE ? packetId : 0,
                        new Callback<>() {
                            @Override
                            public void onSuccess(Boolean stored) {
                                ended(() -> acknowledge(qos, packetId, ReasonCode.SUCCESS, ""));
                            }

                            @Override
                            public void onRejected(RejectedException rejection) {
                                if (rejection.errorCode() == ErrorCode.STOPPED) {
                                    onUnknown(
                                            rejection.detail()); // After reconnecting, the client may reach the leader.
                                    return;
                                }
                                ended(rejectAction(
                                        qos, packetId, ReasonCode.of(rejection.errorCode()), rejection.detail()));
                                if (qos > 0 && !client.isV5() && !acknowledgements.isEmpty()) {
                                    // The connection closes after the earlier acknowledgements, and the client then
                                    // resends this
                                    // message. No later one may be stored before it.
                                    client.suspend(0);
                                }
                            }

                            /** Closes without an acknowledgement, so the client resends the message. */
                            @Override
                            public void onUnknown(String detail) {
                                client.close();
                                ended(() -> {});
                            }

                            private void ended(Runnable send) {
                                if (qos == EXACTLY_ONCE) {
                                    inFlightIds.remove(packetId);
                                }
                                complete(acknowledgement, send, heapBytes);
                                if (isFirst) {
                                    client.resume();
                                }
                            }
                        });
    }

    /**
     * Returns the action that reports a rejection. MQTT 3.1.1 has no negative acknowledgement, so the connection is
     * closed. With QoS 0 the rejection is only logged.
     */
    private Runnable rejectAction(int qos, int packetId, int reason, String text) {
        mqttConnections
                .warnings()
                .warn("refused", "Rejected a message from the MQTT client '" + client.id() + "': " + text);
        return qos > 0 && !client.isV5()
                ? () -> client.end(reason, text)
                : () -> acknowledge(qos, packetId, reason, text);
    }

    private void acknowledge(int qos, int packetId, int reason, String text) {
        if (qos > 0) {
            reply(qos == EXACTLY_ONCE ? MqttMessageType.PUBREC : MqttMessageType.PUBACK, packetId, reason, text);
        }
    }

    private void reply(MqttMessageType type, int packetId, int reason, String text) {
        client.reply(Packets.reply(type, packetId, reason, client.reason(text, 0), client.isV5()));
    }

    /**
     * Handles PUBREL. An unknown packet id also gets a success code, because it means that the id was already released
     * and the PUBCOMP was lost. Clients would treat 'Packet Identifier not found' as a failed publish.
     */
    void release(MqttSession mqttSession, int packetId) {
        if (!inFlightIds.add(packetId)) {
            return;
        }
        mqttConnections.publishing().release(mqttSession, packetId, new Callback<>() {
            @Override
            public void onSuccess(Boolean isKnown) {
                inFlightIds.remove(packetId);
                reply(MqttMessageType.PUBCOMP, packetId, ReasonCode.SUCCESS, "");
            }

            /** The client resends the PUBREL after reconnecting. */
            @Override
            public void onRejected(RejectedException rejection) {
                client.close();
            }

            @Override
            public void onUnknown(String detail) {
                client.close();
            }
        });
    }
}
