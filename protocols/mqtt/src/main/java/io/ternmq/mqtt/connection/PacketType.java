package io.ternmq.mqtt.connection;

/** The control packet types, each with the first byte of its fixed header (MQTT 5, section 2.1). */
enum PacketType {
    RESERVED(0x00),
    CONNECT(0x10),
    CONNACK(0x20),
    PUBLISH(0x30),
    PUBACK(0x40),
    PUBREC(0x50),
    PUBREL(0x62),
    PUBCOMP(0x70),
    SUBSCRIBE(0x82),
    SUBACK(0x90),
    UNSUBSCRIBE(0xA2),
    UNSUBACK(0xB0),
    PINGREQ(0xC0),
    PINGRESP(0xD0),
    DISCONNECT(0xE0),
    AUTH(0xF0);

    static final int DUP_FLAG = 0x08;
    static final int QOS_FLAGS = 0x06;
    static final int RETAIN_FLAG = 0x01;

    private static final PacketType[] ALL = values();
    private static final int TYPE_SHIFT = 4;

    private final int firstByte;

    PacketType(int firstByte) {
        this.firstByte = firstByte;
    }

    /** @param firstByte 0 to 255 */
    static PacketType of(int firstByte) {
        return ALL[firstByte >> TYPE_SHIFT];
    }

    /** Returns the first byte with the mandatory flags; for PUBLISH, without flags. */
    int firstByte() {
        return firstByte;
    }
}
