package io.ternmq.mqtt.connection;

import org.jspecify.annotations.Nullable;

/**
 * The limits and timing of MQTT connections.
 *
 * @param connectionsMax the maximum number of clients; more are rejected with a CONNACK
 * @param packetBytesMax the largest packet that a client may send
 * @param headerBytesMax the largest packet other than PUBLISH, and the largest properties of a PUBLISH
 * @param clientIdCharsMax the longest client id
 * @param receiveMax the server's Receive Maximum: unacknowledged QoS 1 and 2 messages from an MQTT 5 client
 * @param inFlightMax the unacknowledged messages to a client, unless its own Receive Maximum is lower
 * @param keepAliveSMax the longest Keep Alive in seconds; 0 for no limit
 * @param stalledMs how long a client may leave data unread before it is disconnected
 * @param connectMs how long a client may take to complete CONNECT
 * @param topicAliasesMax the server's Topic Alias Maximum; 0 disables the aliases of clients
 * @param outboundAliasesMax the aliases that the server assigns per connection, if the client allows as many
 * @param willGraceMs how long clients have to reconnect after a restart, before their wills are published
 * @param sysIntervalMs the time between updates of {@code $SYS/broker/#}; 0 disables them
 * @param levelsMax the levels of a topic name or filter
 * @param propertiesBytesMax the stored size of a message's topic name and properties
 * @param willsBytesMax the stored size of all wills
 */
public record MqttConnectionLimits(
        int connectionsMax,
        int packetBytesMax,
        int headerBytesMax,
        int clientIdCharsMax,
        int receiveMax,
        int inFlightMax,
        int keepAliveSMax,
        long stalledMs,
        long connectMs,
        int topicAliasesMax,
        int outboundAliasesMax,
        long willGraceMs,
        long sysIntervalMs,
        int levelsMax,
        int propertiesBytesMax,
        long willsBytesMax) {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    /** Reading from a client pauses when this many of its messages are waiting to be stored. */
    static final int PUBLISHES_MAX = 1_000;

    /** Reading from a client pauses when its messages that are waiting to be stored use this much heap. */
    static final long PUBLISH_BYTES_MAX = 4L * MIB;

    /** Publishers are paused when the in-flight requests of all clients use more than this much heap. */
    static final long ALL_PUBLISH_BYTES_MAX = 48L * MIB;

    private static final int WRITE_HIGH_BYTES = 256 * KIB;

    public static final MqttConnectionLimits DEFAULT = new MqttConnectionLimits(
            4_096,
            4 * MIB + 64 * KIB,
            256 * KIB,
            1_024,
            1_000,
            1_000,
            0,
            30_000,
            10_000,
            0,
            16,
            10_000,
            10_000,
            128,
            32_000,
            16 * MIB);

    /** Returns the write buffer's high water mark, above which delivery pauses. */
    public int writeHighBytes() {
        return WRITE_HIGH_BYTES;
    }

    /**
     * Returns an error message if a topic name or filter has too many levels, or else null.
     *
     * @param prefixLevels the levels that do not count
     */
    @Nullable
    String levelsProblem(String kind, String name, int prefixLevels) {
        long levels = name.length() < levelsMax
                ? 0
                : name.chars().filter(c -> c == '/').count() + 1 - prefixLevels;
        return levels > levelsMax
                ? kind + ": " + levels + " levels (expected: at most " + levelsMax + "; see mqtt.topic-levels-max)"
                : null;
    }

    public MqttConnectionLimits with(int newConnectionsMax, long newStalledMs, int newTopicAliasesMax) {
        return new MqttConnectionLimits(
                newConnectionsMax,
                packetBytesMax,
                headerBytesMax,
                clientIdCharsMax,
                receiveMax,
                inFlightMax,
                keepAliveSMax,
                newStalledMs,
                connectMs,
                newTopicAliasesMax,
                outboundAliasesMax,
                willGraceMs,
                sysIntervalMs,
                levelsMax,
                propertiesBytesMax,
                willsBytesMax);
    }
}
