package io.ternmq.spring.boot;

/** Thrown when a connection has no address. */
final class MissingAddressException extends RuntimeException {

    private final String property;

    /** @param connection the connection name; empty for the default one */
    MissingAddressException(String connection) {
        this(connection.isEmpty() ? "ternmq.address" : "ternmq.connections." + connection + ".address", 0);
    }

    private MissingAddressException(String property, int unused) {
        super(property + ": missing (expected: the address of the queue)");
        this.property = property;
    }

    String property() {
        return property;
    }
}
