package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.mqtt.session.SubscriptionRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A well-formed packet from a client. */
sealed interface ClientPacket {
    /** The value of an optional number that the packet does not contain. */
    int ABSENT = -1;

    /**
     * CONNECT. The options that apply to later packets are in {@link ClientOptions}.
     *
     * @param clientId empty if the server is to assign one
     * @param expiryS the Session Expiry Interval of MQTT 5
     */
    record Connect(
            String clientId,
            boolean isCleanStart,
            int keepAliveS,
            long expiryS,
            int receiveMax,
            @Nullable String authenticationMethod,
            @Nullable Will will,
            @Nullable String userName,
            @Nullable String password)
            implements ClientPacket {}

    /**
     * PUBLISH.
     *
     * @param content the message; its topic is empty if the packet has only an alias
     * @param packetId 0 for QoS 0
     */
    record Publish(PublishContent content, int packetId, int alias) implements ClientPacket {}

    /** PUBACK, PUBREC, PUBREL or PUBCOMP. */
    record Reply(PacketType type, int packetId, int reason) implements ClientPacket {}

    /** SUBSCRIBE. Its filters are not validated yet. */
    record Subscribe(int packetId, List<SubscriptionRequest> requests) implements ClientPacket {}

    record Unsubscribe(int packetId, List<String> filters) implements ClientPacket {}

    record Ping() implements ClientPacket {}

    /** DISCONNECT, with its optional Session Expiry Interval. */
    record Disconnect(int reason, long expiryS) implements ClientPacket {}
}
