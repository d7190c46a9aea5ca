package io.ternmq.mqtt.connection;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.PublishService;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.PublicationBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Handles one client's PUBLISH and PUBREL packets and acknowledges them according to their QoS. */
final class PublishHandler {
    private static final int EXACTLY_ONCE = 2;

    private final MqttConnections connections;
    private final MqttConnection client;

    /**
     * The QoS 2 packet ids whose message or release is being stored. A PUBREL with one of these ids is ignored, because
     * it is early or repeated.
     */
    private Set<Integer> storingIds = Set.of();

    /** The QoS 2 packet ids that count toward the Receive Maximum: from PUBLISH until PUBCOMP or a rejection. */
    private Set<Integer> openIds = Set.of();

    /**
     * The oldest pending acknowledgement. Acknowledgements are sent in PUBLISH order, even if a later packet is
     * rejected immediately.
     */
    private @Nullable Acknowledgement first;

    private @Nullable Acknowledgement last;
    private int openQos1Count;

    /**
     * The previous message, which the next one may be batched with; null after {@link #flush} or if batching is not
     * possible.
     */
    private @Nullable PublishContent previous;

    private @Nullable OpenBatch batch;

    PublishHandler(MqttConnections connections, MqttConnection client) {
        this.connections = connections;
        this.client = client;
    }

    /**
     * @param heapBytes charged until the message is stored
     * @throws PacketRejection after which the connection must be closed
     */
    void publish(MqttSession session, ClientPacket.Publish packet, long heapBytes) {
        PublishContent sent = packet.content();
        if (packet.alias() != ClientPacket.ABSENT) {
            int aliasesMax = connections.limits().topicAliasesMax();
            sent = sent.to(client.aliases().resolve(packet.alias(), sent.topic(), aliasesMax), 0);
        }
        countTowardReceiveMaximum(sent.qos(), packet.packetId());
        OpenBatch joined = join(session, sent);
        if (client.isStopped()) {
            return;
        }
        connections.traffic().publishReceived(sent.payload().length);
        client.presence().published(session);
        client.publishStarted(heapBytes);
        Acknowledgement acknowledgement = new Acknowledgement(sent.qos(), packet.packetId(), heapBytes);
        if (last == null) {
            first = acknowledgement;
        } else {
            last.next = acknowledgement;
        }
        last = acknowledgement;
        if (joined != null) {
            joined.waiting.add(acknowledgement);
            return;
        }
        if (SysTopics.isBridgeState(client.id(), sent)) {
            connections.sys().setBridgeState(sent);
            acknowledgement.onSuccess(true);
            return;
        }
        PublishContent content;
        try {
            content = PublishTopics.resolve(sent, client.id(), connections);
        } catch (PacketRejection rejection) {
            String invalidTopic = rejection.reason() == ReasonCode.TOPIC_INVALID ? sent.topic() : null;
            acknowledgement.reject(rejection.reason(), rejection.detail(), invalidTopic);
            return;
        }
        store(session, content, acknowledgement);
        previous = content.topic().equals(sent.topic()) ? sent : null;
    }

    /**
     * Adds the message to a batch if only its payload differs from the previous message. If the message cannot be
     * batched, submits the open batch to preserve the order, and returns null.
     */
    private @Nullable OpenBatch join(MqttSession session, PublishContent content) {
        boolean repeats = previous != null && content.mayShareBatchWith(previous);
        if (repeats && batch != null && batch.messages.tryAdd(content.payload())) {
            return batch;
        }
        if ((flush() && client.isStopped()) || !repeats) {
            return null;
        }
        PublicationBatch opened = connections.publishing().newBatch(sender(session), content);
        if (opened != null && opened.tryAdd(content.payload())) {
            previous = content;
            batch = new OpenBatch(opened, new ArrayList<>());
        }
        return batch;
    }

    /**
     * Submits the open batch, and returns whether there was one. Call before any other packet is handled, and when no
     * more packets can be handled.
     */
    boolean flush() {
        OpenBatch full = batch;
        batch = null;
        previous = null;
        if (full != null) {
            full.messages.submit(full);
        }
        return full != null;
    }

    /** Messages that are stored together, with their acknowledgements. */
    private record OpenBatch(PublicationBatch messages, List<Acknowledgement> waiting) implements Callback<Boolean> {
        @Override
        public void onSuccess(Boolean stored) {
            waiting.forEach(each -> each.onSuccess(stored));
        }

        @Override
        public void onRejected(RejectedException rejection) {
            waiting.forEach(each -> each.onRejected(rejection));
        }

        @Override
        public void onUnknown(String detail) {
            waiting.forEach(each -> each.onUnknown(detail));
        }
    }

    private PublishService.Sender sender(MqttSession session) {
        return new PublishService.Sender(client.id(), session, client.principal(), client.address());
    }

    private void countTowardReceiveMaximum(int qos, int packetId) {
        if (qos == 1) {
            openQos1Count++;
        } else if (qos == EXACTLY_ONCE && client.isV5()) {
            openIds = with(openIds, packetId);
        }
        int receiveMax = connections.limits().receiveMax();
        if (client.isV5() && openQos1Count + openIds.size() > receiveMax) {
            client.hit(LimitKind.MQTT_RECEIVE);
            throw new PacketRejection(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "unacknowledged messages: " + (receiveMax + 1) + " (expected: at most " + receiveMax
                            + "; see mqtt.receive-max)");
        }
    }

    private void store(MqttSession session, PublishContent content, Acknowledgement acknowledgement) {
        acknowledgement.topic = content.topic();
        acknowledgement.suspends = connections.publishing().mayBeOvertaken(content);
        if (acknowledgement.suspends) {
            client.suspend(0);
        }
        int exactlyOnceId = content.qos() == EXACTLY_ONCE ? acknowledgement.packetId : 0;
        if (exactlyOnceId != 0) {
            storingIds = with(storingIds, exactlyOnceId);
        }
        connections.publishing().publish(sender(session), content, exactlyOnceId, acknowledgement);
    }

    /** The response to one PUBLISH. It is sent once the responses to all earlier ones have been sent. */
    private final class Acknowledgement implements Callback<Boolean> {
        private final int qos;
        private final int packetId;
        private final long heapBytes;
        private @Nullable Acknowledgement next;
        private String topic = "";
        private boolean suspends;
        private int reason;

        /** The reason string; null until the outcome is known. */
        private @Nullable String text;

        Acknowledgement(int qos, int packetId, long heapBytes) {
            this.qos = qos;
            this.packetId = packetId;
            this.heapBytes = heapBytes;
        }

        @Override
        public void onSuccess(Boolean stored) {
            complete(ReasonCode.SUCCESS, "");
        }

        @Override
        public void onRejected(RejectedException rejection) {
            if (rejection.errorCode() == ErrorCode.STOPPED) {
                // Disconnects the client, so that it reconnects and may reach the new leader.
                onUnknown(rejection.detail());
            } else if (!client.principal().isAuthenticated()) {
                // A rejection would be final, whereas the client can resend the message with a new login.
                client.endWithLogin();
                onUnknown(rejection.detail());
            } else {
                reject(ReasonCode.of(rejection.errorCode()), rejection.detail(), lacksRight() ? topic : null);
            }
        }

        /** A read-only topic rejects with the same code, but only for a while, so its messages must not be dropped. */
        private boolean lacksRight() {
            Principal user = client.principal();
            return !topic.isEmpty()
                    && user.isAuthenticated()
                    && !user.mayPublish(TopicName.of(topic).topic(), topic, client.id());
        }

        /** Closes without an acknowledgement, so the client resends the message. */
        @Override
        public void onUnknown(String detail) {
            client.close();
            complete(ReasonCode.UNSPECIFIED, detail);
        }

        /**
         * Logs the rejection and completes this PUBLISH with it. The client is not notified for QoS 0.
         *
         * @param forbiddenTopic null unless the client may not publish to the message's topic
         */
        void reject(int rejectionReason, String detail, @Nullable String forbiddenTopic) {
            connections.warn(
                    "refused " + rejectionReason,
                    "Rejected a message from the MQTT client '" + client.id() + "'",
                    detail);
            if (forbiddenTopic != null && !client.isV5()) {
                connections.forbidden().add(client.id(), forbiddenTopic);
                if (connections.sessions().fleet().dropsForbidden()) {
                    connections.pubSub().discards().add(DiscardReason.MQTT_NOT_AUTHORIZED, qos > 0 ? 1 : 0);
                    complete(ReasonCode.SUCCESS, "");
                    return;
                }
            }
            if (qos > 0 && !client.isV5()) {
                // An MQTT 3 client is disconnected once the earlier acknowledgements are sent, and then resends this
                // message. Suspend processing, so that no later message is stored ahead of it.
                suspends = false;
                client.suspend(0);
            }
            complete(rejectionReason, detail);
        }

        private void complete(int outcome, String detail) {
            reason = outcome;
            text = detail;
            if (qos == EXACTLY_ONCE) {
                storingIds = without(storingIds, packetId);
            }
            for (Acknowledgement due = first; due != null && due.text != null; due = first) {
                first = due.next;
                last = first == null ? null : last;
                due.next = null;
                due.send(due.text);
            }
            if (suspends) {
                client.resume();
            }
        }

        /** MQTT 3 has no negative acknowledgement, so a rejection closes the connection. */
        private void send(String reasonString) {
            if (qos == 1) {
                openQos1Count--;
            } else if (qos == EXACTLY_ONCE && reason != ReasonCode.SUCCESS) {
                openIds = without(openIds, packetId);
            }
            if (qos > 0 && reason != ReasonCode.SUCCESS && !client.isV5()) {
                client.close();
            } else if (qos > 0) {
                PacketType type = qos == 1 ? PacketType.PUBACK : PacketType.PUBREC;
                client.reply(Packets.reply(client.options(), type, packetId, reason, reasonString));
            }
            client.publishCompleted(heapBytes);
        }
    }

    /**
     * Handles PUBREL. An unknown packet id also gets a success code, because it means that the id was already released
     * and the PUBCOMP was lost. Clients would treat 'Packet Identifier not found' as a failed publish.
     */
    void release(MqttSession session, int packetId) {
        if (storingIds.contains(packetId)) {
            return;
        }
        storingIds = with(storingIds, packetId);
        connections.publishing().release(session, packetId, new Callback<>() {
            @Override
            public void onSuccess(Boolean isKnown) {
                storingIds = without(storingIds, packetId);
                openIds = without(openIds, packetId);
                client.reply(Packets.reply(client.options(), PacketType.PUBCOMP, packetId, ReasonCode.SUCCESS, ""));
            }

            // The client resends the PUBREL after reconnecting.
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

    /** Allocates the set on first use, because most connections are idle. */
    private static Set<Integer> with(Set<Integer> ids, int id) {
        Set<Integer> result = ids.isEmpty() ? new HashSet<>() : ids;
        result.add(id);
        return result;
    }

    private static Set<Integer> without(Set<Integer> ids, int id) {
        return ids.isEmpty() || (ids.remove(id) && ids.isEmpty()) ? Set.of() : ids;
    }
}
