package io.ternmq.mqtt.connection;

/**
 * Every bound of the connections.
 *
 * @param connectionsMax open connections; more are closed at once
 * @param packetBytesMax the largest packet that a client may send
 * @param publishesMax messages of one client that are not stored yet; above it the client is not read
 * @param publishBytesMax the heap that they take, in bytes
 * @param allPublishBytesMax the heap that the requests of all clients take; above it those that send are not read
 * @param writeHighBytes bytes waiting to be written to one client; above it no more is written until that is less
 * @param stalledMs how long a client may leave them unread before its connection ends
 * @param connectMs how long a client may take to say who it is
 * @param topicAliasesMax numbers that a client may use for names of topics; 0 for none
 */
public record ConnectionLimits(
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

    /** What a server has that nobody configured. */
    public static final ConnectionLimits DEFAULT =
            new ConnectionLimits(4_096, 4 * MIB + 64 * KIB, 1_000, 4 * MIB, 48L * MIB, 256 * KIB, 30_000, 10_000, 0);

    /** @return the same with other numbers of connections and topic aliases, and for clients that do not read */
    public ConnectionLimits with(int newConnectionsMax, long newStalledMs, int newTopicAliasesMax) {
        return new ConnectionLimits(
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
