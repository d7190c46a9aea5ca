package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.session.MqttSession;
import java.util.Objects;

/** Dispatches the decoded packets of one connection, one at a time. Event loop only. */
final class PacketHandler {
    private final MqttConnections connections;
    private final MqttConnection client;
    private final PublishHandler publishes;
    private boolean hasSessionExpiry;

    PacketHandler(MqttConnections connections, MqttConnection client) {
        this.connections = connections;
        this.client = client;
        this.publishes = new PublishHandler(connections, client);
    }

    /**
     * @param heapBytes the memory admitted for the request, charged until the response
     * @throws PacketRejection after which the connection must be closed
     */
    void handle(ClientPacket packet, long heapBytes) {
        boolean mayJoinBatch = packet instanceof ClientPacket.Publish;
        if (!mayJoinBatch && publishes.flush() && client.isStopped()) {
            return;
        }
        if (packet instanceof ClientPacket.Connect connect) {
            hasSessionExpiry = connect.expiryS() > 0;
            client.suspend(heapBytes);
            new ConnectHandler(connections, client, connect).connect();
            return;
        }
        MqttSession session = Objects.requireNonNull(client.session(), "packets wait for the CONNACK");
        if (packet instanceof ClientPacket.Publish publish) {
            publishes.publish(session, publish, heapBytes);
        } else if (packet instanceof ClientPacket.Reply reply) {
            replied(session, reply);
        } else if ((packet instanceof ClientPacket.Subscribe || packet instanceof ClientPacket.Unsubscribe)
                && !client.principal().isAuthenticated()) {
            client.endWithLogin();
        } else if (packet instanceof ClientPacket.Subscribe subscribe) {
            client.suspend(heapBytes);
            new SubscribeHandler(connections, client).subscribe(session, subscribe);
        } else if (packet instanceof ClientPacket.Unsubscribe unsubscribe) {
            client.suspend(heapBytes);
            new SubscribeHandler(connections, client).unsubscribe(session, unsubscribe);
        } else if (packet instanceof ClientPacket.Disconnect disconnect) {
            disconnect(session, disconnect);
        } else {
            client.reply(Packets.pingResponse());
        }
    }

    /** Submits the messages that are held back for a batch. Returns whether there were any. */
    boolean flush() {
        return publishes.flush();
    }

    private void replied(MqttSession session, ClientPacket.Reply reply) {
        if (reply.type() != PacketType.PUBREL) {
            client.markProgress();
        }
        switch (reply.type()) {
            case PUBREL -> publishes.release(session, reply.packetId());
            case PUBREC -> received(session, reply);
            case PUBCOMP -> session.completed(reply.packetId());
            default -> session.acknowledged(reply.packetId());
        }
    }

    private void received(MqttSession session, ClientPacket.Reply reply) {
        if (reply.reason() >= ReasonCode.UNSPECIFIED) {
            session.acknowledged(reply.packetId());
        } else if (session.received(reply.packetId())) {
            client.flush();
        } else {
            client.reply(Packets.reply(
                    client.options(), PacketType.PUBREL, reply.packetId(), ReasonCode.PACKET_ID_NOT_FOUND, ""));
        }
    }

    private void disconnect(MqttSession session, ClientPacket.Disconnect packet) {
        if (packet.expiryS() > 0 && !hasSessionExpiry) {
            throw PacketRejection.protocolError(
                    "session expiry: " + packet.expiryS() + " (expected: 0, as in the CONNECT)");
        }
        if (packet.expiryS() != ClientPacket.ABSENT) {
            connections.sessions().expireAfter(session, packet.expiryS());
        }
        if (packet.reason() == ReasonCode.SUCCESS) {
            client.discardWill();
        }
        client.close();
    }
}
