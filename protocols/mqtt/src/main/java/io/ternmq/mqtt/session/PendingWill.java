package io.ternmq.mqtt.session;

/** The Will Message of a disconnected client, during its delay. All methods are idempotent. */
public interface PendingWill {
    /** Publishes the will now because the session has ended. Does nothing if it was already published or discarded. */
    void publish();

    /** Discards the will because the client has resumed its session. */
    void discard();
}
