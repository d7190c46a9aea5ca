package io.ternmq.mqtt.session;

/** The will of a client that has disconnected, until its delay is over. Each method may be called more than once. */
public interface PendingWill {
    /** Publishes it now, because the session has ended; does nothing once it is published or discarded. */
    void publish();

    /** Drops it, because the client has resumed its session. */
    void discard();
}
