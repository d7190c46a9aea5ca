package io.ternmq.spring.boot;

/** Thrown when a queue cannot be opened with its properties. The cause has the reason. */
final class RefusedQueueException extends RuntimeException {

    private final String prefix;

    /** @param connection the connection name; empty for the default one */
    RefusedQueueException(String connection, RuntimeException cause) {
        super(cause.getMessage(), cause);
        this.prefix = connection.isEmpty() ? "ternmq" : "ternmq.connections." + connection;
    }

    String prefix() {
        return prefix;
    }
}
