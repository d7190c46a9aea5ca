package io.ternmq.cli.client;

/** The delivery rate limits of a consumer group. */
public enum GroupLimit {
    /** Messages per second for the whole group. */
    MESSAGES("limit.messages-per-second"),
    /** Bytes per second for the whole group. */
    BYTES("limit.bytes-per-second"),
    /** Messages per second for each connection. */
    CLIENT_MESSAGES("limit.client-messages-per-second"),
    /** Bytes per second for each connection. */
    CLIENT_BYTES("limit.client-bytes-per-second");

    private final String attribute;

    GroupLimit(String attribute) {
        this.attribute = attribute;
    }

    String attribute() {
        return attribute;
    }
}
