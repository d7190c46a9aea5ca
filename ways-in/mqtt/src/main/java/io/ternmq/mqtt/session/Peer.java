package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Principal;
import io.ternmq.mqtt.message.Publication;

/** The connection of a session's client. In MQTT's event loop. */
public interface Peer {
    /** @return who is behind it now */
    Principal principal();

    /** @return where the client connects from, for operators */
    String remoteAddress();

    /** @return whether the client has closed the connection, and packets that it sent before are still being processed */
    boolean isDraining();

    /** @return whether the client takes what is written to it */
    boolean isReady();

    /**
     * Writes a message.
     *
     * @param message of the delivery, as the cache has just returned it
     * @param packetId 0 for a message that is not acknowledged
     * @param isRepeated whether the client may have it already
     * @return false when it was not written, because it has expired or exceeds the client's Maximum Packet Size
     */
    boolean publish(Delivery delivery, Publication message, int packetId, boolean isRepeated);

    /** Tells the client that it may forget the packet id, since the message will not come again. */
    void release(int packetId);

    /** Sends what was written. */
    void flush();

    /** Ends the connection. */
    void end(End why);

    /** Why a session ends a connection. */
    enum End {
        /** The client has connected once more. */
        TAKEN_OVER,
        /** It leaves too many messages unread that it should get. */
        TOO_SLOW
    }
}
