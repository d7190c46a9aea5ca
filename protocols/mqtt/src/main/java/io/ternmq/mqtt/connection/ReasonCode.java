package io.ternmq.mqtt.connection;

import io.ternmq.shard.command.ErrorCode;

/** The MQTT 5 reason codes that the server sends. */
final class ReasonCode {
    static final int SUCCESS = 0x00;
    static final int NO_SUBSCRIPTION = 0x11;
    static final int UNSPECIFIED = 0x80;
    static final int MALFORMED_PACKET = 0x81;
    static final int PROTOCOL_ERROR = 0x82;
    static final int IMPLEMENTATION_SPECIFIC = 0x83;
    static final int NOT_AUTHORIZED = 0x87;
    static final int SERVER_BUSY = 0x89;
    static final int KEEP_ALIVE_TIMEOUT = 0x8D;
    static final int SESSION_TAKEN_OVER = 0x8E;
    static final int FILTER_INVALID = 0x8F;
    static final int TOPIC_INVALID = 0x90;
    static final int PACKET_ID_IN_USE = 0x91;
    static final int PACKET_ID_NOT_FOUND = 0x92;
    static final int RECEIVE_MAXIMUM_EXCEEDED = 0x93;
    static final int TOPIC_ALIAS_INVALID = 0x94;
    static final int PACKET_TOO_LARGE = 0x95;
    static final int QUOTA_EXCEEDED = 0x97;

    private ReasonCode() {}

    /** Maps a broker error code to the reason code for a rejected message or filter. */
    static int of(ErrorCode errorCode) {
        return switch (errorCode.kind()) {
            case FORBIDDEN -> NOT_AUTHORIZED;
            case NOT_FOUND -> TOPIC_INVALID;
            case BUSY, READ_ONLY -> QUOTA_EXCEEDED;
            case INVALID -> IMPLEMENTATION_SPECIFIC;
            case UNAVAILABLE -> UNSPECIFIED;
        };
    }
}
