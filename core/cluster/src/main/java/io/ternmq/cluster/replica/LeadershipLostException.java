package io.ternmq.cluster.replica;

/**
 * Thrown to stop a shard because this node has lost, or is losing, leadership. The outcome of the in-flight batch is
 * unknown.
 */
public final class LeadershipLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LeadershipLostException(String message) {
        super(message, null, false, false);
    }
}
