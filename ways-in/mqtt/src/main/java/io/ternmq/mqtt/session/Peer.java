package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Principal;
import io.ternmq.mqtt.message.Publication;

/** A client's connection as its session sees it. Confined to the MQTT event loop. */
public interface Peer {
    /** Returns the client's principal with its current permissions. */
    Principal principal();

    String remoteAddress();

    /** Returns whether the client has closed the connection but its earlier packets are still being processed. */
    boolean isDraining();

    /** Returns whether the connection is writable. */
    boolean isReady();

    /**
     * Writes a PUBLISH.
     *
     * @param message the delivery's message, just returned by the cache
     * @param packetId 0 for QoS 0
     * @param isRepeated the DUP flag
     * @return false if the message has expired or exceeds the client's Maximum Packet Size
     */
    boolean publish(Delivery delivery, Publication message, int packetId, boolean isRepeated);

    /** Writes a PUBREL. */
    void release(int packetId);

    void flush();

    void end(End why);

    enum End {
        /** Another connection with the same client id took over the session. */
        TAKEN_OVER,
        /** Too many messages are queued for the client. */
        TOO_SLOW
    }
}
