package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Answer;
import io.ternmq.mqtt.message.PublicationDraft;
import io.ternmq.mqtt.session.Session;
import io.ternmq.mqtt.topic.TopicName;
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

    private final Connections connections;
    private final ClientConnection client;

    private final Map<Integer, String> aliases = new HashMap<>();
    /** QoS 2 packet ids that are being processed. A retransmission needs no separate response. */
    private final Set<Integer> underWay = new HashSet<>();

    /** Keeps acknowledgements in PUBLISH order, even if a later packet is rejected immediately. */
    private final Queue<Acknowledgement> acknowledgements = new ArrayDeque<>(0);

    private static final class Acknowledgement {
        private @Nullable Runnable send;
    }

    PublishHandler(Connections connections, ClientConnection client) {
        this.connections = connections;
        this.client = client;
    }

    /**
     * Handles a PUBLISH.
     *
     * @param heapBytes charged until the message is stored
     */
    void publish(Session session, MqttPublishMessage packet, long heapBytes) {
        String topic = topic(packet);
        if (topic == null) {
            return;
        }
        int qos = packet.fixedHeader().qosLevel().value();
        int packetId = packet.variableHeader().packetId();
        TopicName place = TopicName.of(topic);
        String problem = TopicName.problem(topic);
        if (problem == null && (topic.charAt(0) == '$' || !TopicName.isForApplications(place.topic()))) {
            problem = "topic: '" + topic + "' (expected: not a system topic)";
        }
        client.presence().published(session);
        if (problem != null) {
            client.publishing(heapBytes);
            decided(expect(), refusal(qos, packetId, ReasonCode.TOPIC_INVALID, problem), heapBytes);
        } else if (qos != EXACTLY_ONCE || underWay.add(packetId)) {
            store(session, packet, topic, place, heapBytes);
        }
    }

    private Acknowledgement expect() {
        Acknowledgement next = new Acknowledgement();
        acknowledgements.add(next);
        return next;
    }

    /**
     * Completes an acknowledgement.
     *
     * @param send writes it, once all earlier ones are written
     */
    private void decided(Acknowledgement acknowledgement, Runnable send, long heapBytes) {
        acknowledgement.send = () -> {
            send.run();
            client.published(heapBytes);
        };
        for (Acknowledgement first = acknowledgements.peek();
                first != null && first.send != null;
                first = acknowledgements.peek()) {
            acknowledgements.remove();
            first.send.run();
        }
    }

    /** Resolves the topic name or alias. Returns null after closing the connection if the alias cannot be used. */
    private @Nullable String topic(MqttPublishMessage packet) {
        String topic = packet.variableHeader().topicName();
        if (!(packet.variableHeader().properties().getProperty(MqttProperties.TOPIC_ALIAS)
                instanceof IntegerProperty alias)) {
            return topic;
        }
        int number = alias.value();
        int numberMax = connections.limits().topicAliasesMax();
        String known = topic.isEmpty() ? aliases.get(number) : topic;
        if (number < 1 || number > numberMax || known == null) {
            String expected = numberMax == 0 ? "none" : "1.." + numberMax + ", with a name the first time";
            client.end(ReasonCode.TOPIC_ALIAS_INVALID, "topic alias: " + number + " (expected: " + expected + ")");
            return null;
        }
        if (!client.aliasCharge().tryAdd(aliasBytes(known) - aliasBytes(aliases.get(number)))) {
            client.end(
                    ReasonCode.QUOTA_EXCEEDED,
                    connections.access().broker().memory().reportRejection(MemoryUse.SUBSCRIPTIONS));
            return null;
        }
        aliases.put(number, known);
        return known;
    }

    private static long aliasBytes(@Nullable String topic) {
        return topic == null ? 0 : ALIAS_HEAP_BYTES + (long) Character.BYTES * topic.length();
    }

    private void store(Session session, MqttPublishMessage packet, String topic, TopicName place, long heapBytes) {
        int qos = packet.fixedHeader().qosLevel().value();
        int packetId = packet.variableHeader().packetId();
        byte[] payload = ByteBufUtil.getBytes(packet.payload());
        PublicationDraft.Content content = new PublicationDraft.Content(
                topic,
                payload,
                qos,
                packet.fixedHeader().isRetain(),
                packet.variableHeader().properties());
        // The topic is created before its first message is stored, and later messages must not overtake that one.
        boolean isFirst = connections.access().broker().catalog().topic(place.topic()) == null;
        client.publishing(heapBytes);
        Acknowledgement acknowledgement = expect();
        if (isFirst) {
            client.hold(0);
        }
        connections.publishing().publish(client, session, content, qos == EXACTLY_ONCE ? packetId : 0, new Answer<>() {
            @Override
            public void done(Boolean stored) {
                ended(() -> acknowledge(qos, packetId, ReasonCode.SUCCESS, ""));
            }

            @Override
            public void refused(RefusedException why) {
                if (why.refusal() == Refusal.STOPPED) {
                    unknown(why.detail()); // After reconnecting, the client may reach the leader.
                    return;
                }
                ended(refusal(qos, packetId, ReasonCode.of(why.refusal()), why.detail()));
            }

            /** Closes without an acknowledgement, so the client resends the message. */
            @Override
            public void unknown(String detail) {
                client.close();
                ended(() -> {});
            }

            private void ended(Runnable send) {
                if (qos == EXACTLY_ONCE) {
                    underWay.remove(packetId);
                }
                decided(acknowledgement, send, heapBytes);
                if (isFirst) {
                    client.goOn();
                }
            }
        });
    }

    /**
     * Returns the action that reports a rejection. MQTT 3.1.1 has no negative acknowledgement, so the connection is
     * closed. With QoS 0 the rejection is only logged.
     */
    private Runnable refusal(int qos, int packetId, int reason, String text) {
        connections.complaints().warn("refused", "Rejected a message from the MQTT client '" + client.id() + "': " + text);
        return qos > 0 && !client.isFive()
                ? () -> client.end(reason, text)
                : () -> acknowledge(qos, packetId, reason, text);
    }

    private void acknowledge(int qos, int packetId, int reason, String text) {
        if (qos > 0) {
            reply(qos == EXACTLY_ONCE ? MqttMessageType.PUBREC : MqttMessageType.PUBACK, packetId, reason, text);
        }
    }

    private void reply(MqttMessageType type, int packetId, int reason, String text) {
        client.answer(Packets.reply(type, packetId, reason, client.reason(text, 0), client.isFive()));
    }

    /**
     * Handles PUBREL. An unknown packet id also gets a success code: it was released earlier and the PUBCOMP was lost,
     * and clients would treat 'Packet Identifier not found' as a failed publish.
     */
    void release(Session session, int packetId) {
        if (!underWay.add(packetId)) {
            return;
        }
        connections.publishing().release(session, packetId, new Answer<>() {
            @Override
            public void done(Boolean isKnown) {
                underWay.remove(packetId);
                reply(MqttMessageType.PUBCOMP, packetId, ReasonCode.SUCCESS, "");
            }

            /** The client resends the PUBREL after reconnecting. */
            @Override
            public void refused(RefusedException why) {
                client.close();
            }

            @Override
            public void unknown(String detail) {
                client.close();
            }
        });
    }
}
