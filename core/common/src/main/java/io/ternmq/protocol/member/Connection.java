package io.ternmq.protocol.member;

/** A protocol-independent client connection, compared by identity. All methods are thread-safe and non-blocking. */
public interface Connection {
    /** Returns the client's host and port, for display. */
    String remoteAddress();

    default String protocol() {
        return "remoting";
    }

    boolean isOpen();

    /** Returns whether the client sees the queues of all shards as those of one broker. */
    default boolean hasMergedQueues() {
        return false;
    }

    /** Notifies the client that a consumer group's membership changed. Best effort. */
    void membersChanged(String group);

    /** Closes the connection after a heartbeat timeout. */
    void close();
}
