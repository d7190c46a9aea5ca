package io.ternmq.mqtt.connection;

import io.ternmq.protocol.request.ErrorCode;
import java.util.Set;

/** The reason codes of MQTT 5 (section 2.4). */
final class ReasonCode {
    static final int SUCCESS = 0x00;
    static final int NO_SUBSCRIPTION = 0x11;

    /** The first of the codes that report a failure. */
    static final int UNSPECIFIED = 0x80;

    static final int MALFORMED_PACKET = 0x81;
    static final int PROTOCOL_ERROR = 0x82;
    static final int IMPLEMENTATION_SPECIFIC = 0x83;
    static final int UNSUPPORTED_VERSION = 0x84;
    static final int CLIENT_ID_INVALID = 0x85;
    static final int BAD_CREDENTIALS = 0x86;
    static final int NOT_AUTHORIZED = 0x87;
    static final int SERVER_UNAVAILABLE = 0x88;
    static final int BAD_AUTHENTICATION_METHOD = 0x8C;
    static final int KEEP_ALIVE_TIMEOUT = 0x8D;
    static final int SESSION_TAKEN_OVER = 0x8E;
    static final int FILTER_INVALID = 0x8F;
    static final int TOPIC_INVALID = 0x90;
    static final int PACKET_ID_NOT_FOUND = 0x92;
    static final int RECEIVE_MAXIMUM_EXCEEDED = 0x93;
    static final int TOPIC_ALIAS_INVALID = 0x94;
    static final int PACKET_TOO_LARGE = 0x95;
    static final int QUOTA_EXCEEDED = 0x97;
    static final int ADMINISTRATIVE_ACTION = 0x98;

    private static final Set<Integer> OF_PUBACK = Set.of(0x10, 0x80, 0x83, 0x87, 0x90, 0x91, 0x97, 0x99);
    private static final Set<Integer> NOT_OF_DISCONNECT = Set.of(0x84, 0x85, 0x86, 0x88, 0x8A, 0x91, 0x92);
    private static final int DISCONNECT_WITH_WILL = 0x04;
    private static final int LAST = 0xA2;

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

    /** @param type PUBACK, PUBREC, PUBREL, PUBCOMP or DISCONNECT */
    static boolean isDefinedFor(PacketType type, int reason) {
        return reason == SUCCESS
                || switch (type) {
                    case PUBACK, PUBREC -> OF_PUBACK.contains(reason);
                    case PUBREL, PUBCOMP -> reason == PACKET_ID_NOT_FOUND;
                    default ->
                        reason == DISCONNECT_WITH_WILL
                                || (reason >= UNSPECIFIED && reason <= LAST && !NOT_OF_DISCONNECT.contains(reason));
                };
    }
}
