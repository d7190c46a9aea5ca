package io.ternmq.mqtt.connection;

/** A packet that the server does not accept. It is the client's fault, so it has no stack trace. */
final class PacketRejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int reason;

    /** @param reason the MQTT 5 {@link ReasonCode} */
    PacketRejection(int reason, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
    }

    static PacketRejection malformed(String detail) {
        return new PacketRejection(ReasonCode.MALFORMED_PACKET, detail);
    }

    static PacketRejection protocolError(String detail) {
        return new PacketRejection(ReasonCode.PROTOCOL_ERROR, detail);
    }

    int reason() {
        return reason;
    }

    String detail() {
        return String.valueOf(getMessage());
    }
}
