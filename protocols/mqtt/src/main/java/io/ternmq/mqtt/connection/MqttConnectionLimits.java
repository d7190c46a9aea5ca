package io.ternmq.mqtt.connection;

/**
 * The limits of MQTT connections.
 *
 * @param connectionsMax the maximum number of connections; more are closed immediately
 * @param packetBytesMax the largest packet that a client may send
 * @param publishesMax the messages per client awaiting storage at which reading pauses
 * @param publishBytesMax the heap size of those messages at which reading pauses
 * @param allPublishBytesMax the heap size of all clients' requests above which publishers are paused
 * @param writeHighBytes the write buffer high water mark, above which delivery pauses
 * @param stalledMs how long a client may leave data unread before it is disconnected
 * @param connectMs how long a client may take to complete CONNECT
 * @param topicAliasesMax the Topic Alias Maximum; 0 disables aliases
 */
public record MqttConnectionLimits(
        int connectionsMax,
        int packetBytesMax,
        int publishesMax,
        long publishBytesMax,
        long allPublishBytesMax,
        int writeHighBytes,
        long stalledMs,
        long connectMs,
        int topicAliasesMax) {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    public static final MqttConnectionLimits DEFAULT = new MqttConnectionLimits(
            4_096, 4 * MIB + 64 * KIB, 1_000, 4 * MIB, 48L * MIB, 256 * KIB, 30_000, 10_000, 0);

    public MqttConnectionLimits with(int newConnectionsMax, long newStalledMs, int newTopicAliasesMax) {
        return new MqttConnectionLimits(
                newConnectionsMax,
                packetBytesMax,
                publishesMax,
                publishBytesMax,
                allPublishBytesMax,
                writeHighBytes,
                newStalledMs,
                connectMs,
                newTopicAliasesMax);
    }
}
