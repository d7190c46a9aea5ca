package io.ternmq.mqtt.connection;

/**
 * The options of a CONNECT that govern all later packets of the connection.
 *
 * @param level the protocol level: {@link #MQTT_3_1}, {@link #MQTT_3_1_1} or {@link #MQTT_5}
 * @param isBridge whether the client is another broker, which gets the original RETAIN flags and none of its own
 *     messages
 * @param packetBytesMax the client's Maximum Packet Size
 * @param topicAliasesMax the client's Topic Alias Maximum
 */
record ClientOptions(int level, boolean isBridge, long packetBytesMax, boolean wantsReasons, int topicAliasesMax) {
    static final int MQTT_3_1 = 3;
    static final int MQTT_3_1_1 = 4;
    static final int MQTT_5 = 5;

    /** The options until the protocol level is known. */
    static final ClientOptions UNKNOWN = of(MQTT_3_1_1, false);

    static ClientOptions of(int level, boolean isBridge) {
        return new ClientOptions(level, isBridge, Long.MAX_VALUE, true, 0);
    }

    boolean isV5() {
        return level == MQTT_5;
    }
}
