package io.ternmq.mqtt.connection;

import java.util.Locale;

/** The MQTT 5 properties that clients may send, with their identifiers and valid values (section 2.2.2.2). */
enum PacketProperty {
    PAYLOAD_FORMAT(0x01, Encoding.FLAG),
    MESSAGE_EXPIRY(0x02, Encoding.FOUR_BYTES),
    CONTENT_TYPE(0x03, Encoding.TEXT),
    RESPONSE_TOPIC(0x08, Encoding.TEXT),
    CORRELATION_DATA(0x09, Encoding.BINARY),
    SUBSCRIPTION_IDENTIFIER(0x0B, Encoding.VARIABLE_INTEGER),
    SESSION_EXPIRY(0x11, Encoding.FOUR_BYTES),
    AUTHENTICATION_METHOD(0x15, Encoding.TEXT),
    AUTHENTICATION_DATA(0x16, Encoding.BINARY),
    REQUEST_PROBLEM_INFORMATION(0x17, Encoding.FLAG),
    WILL_DELAY(0x18, Encoding.FOUR_BYTES),
    REQUEST_RESPONSE_INFORMATION(0x19, Encoding.FLAG),
    SERVER_REFERENCE(0x1C, Encoding.TEXT),
    REASON_STRING(0x1F, Encoding.TEXT),
    RECEIVE_MAXIMUM(0x21, Encoding.TWO_BYTES),
    TOPIC_ALIAS_MAXIMUM(0x22, Encoding.TWO_BYTES),
    TOPIC_ALIAS(0x23, Encoding.TWO_BYTES),
    USER_PROPERTY(0x26, Encoding.TEXT),
    MAXIMUM_PACKET_SIZE(0x27, Encoding.FOUR_BYTES);

    private enum Encoding {
        FLAG,
        TWO_BYTES,
        FOUR_BYTES,
        VARIABLE_INTEGER,
        TEXT,
        BINARY
    }

    private final int id;
    private final Encoding encoding;
    private final String label = name().toLowerCase(Locale.ROOT).replace('_', ' ');

    PacketProperty(int id, Encoding encoding) {
        this.id = id;
        this.encoding = encoding;
    }

    int id() {
        return id;
    }

    String label() {
        return label;
    }

    /** Reads one value: a {@code Long}, a {@code String} or a {@code byte[]}. */
    Object read(PacketInput in) {
        return switch (encoding) {
            case FLAG -> inRange(in.oneByte(label));
            case TWO_BYTES -> inRange(in.twoBytes(label));
            case FOUR_BYTES -> inRange(in.fourBytes(label));
            case VARIABLE_INTEGER -> inRange(in.variableInteger(label, true));
            case TEXT -> in.text(label);
            case BINARY -> in.binary(label);
        };
    }

    private long inRange(long value) {
        if (encoding == Encoding.FLAG && value > 1) {
            throw PacketRejection.protocolError(label + ": " + value + " (expected: 0 or 1)");
        }
        if (value == 0 && (this == SUBSCRIPTION_IDENTIFIER || this == RECEIVE_MAXIMUM || this == MAXIMUM_PACKET_SIZE)) {
            throw PacketRejection.protocolError(label + ": 0 (expected: at least 1)");
        }
        return value;
    }
}
