package io.ternmq.mqtt.session;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Owner;

/** A client's connection as its session sees it. Confined to the MQTT event loop. */
public interface SessionConnection {
    /** Returns the client's principal with its current permissions. It is unauthenticated once the login has ended. */
    Principal principal();

    String id();

    String remoteAddress();

    /** Returns the owner of the memory that this client's requests take. */
    Owner owner();

    boolean isOpen();

    /** Returns whether the client has closed the connection but its earlier packets are still being processed. */
    boolean isDraining();

    /** Returns whether the connection is writable. */
    boolean isReady();

    /**
     * Writes a PUBLISH.
     *
     * @param message the delivery's message, just returned by the cache
     * @param packetId 0 for QoS 0
     */
    PublishResult publish(
            MqttDelivery delivery, ApplicationMessage message, int packetId, boolean isDuplicate, long nowMs);

    /** Writes a PUBREL. */
    void release(int packetId);

    void flush();

    /** Called after an administrator has deleted a subscription. */
    void subscriptionsChanged();

    void end(CloseReason reason);

    enum PublishResult {
        WRITTEN,
        EXPIRED,
        /** Exceeds the client's Maximum Packet Size. */
        TOO_LARGE,
        RESERVED_TOPIC
    }

    enum CloseReason {
        TAKEN_OVER,
        TOO_SLOW,
        DELETED
    }
}
