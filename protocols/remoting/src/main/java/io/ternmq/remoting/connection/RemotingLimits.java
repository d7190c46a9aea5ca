package io.ternmq.remoting.connection;

import io.netty.channel.WriteBufferWaterMark;
import io.ternmq.protocol.limit.Rate;
import io.ternmq.protocol.remoting.WireLimits;

/**
 * The limits of remoting connections.
 *
 * @param wire the limits of one frame; a violation closes the connection before any allocation
 * @param connectionsMax the maximum number of connections; more are rejected
 * @param requestsInFlightMax the in-flight requests per connection at which reading pauses
 * @param waitingPullsMax the maximum long polls per connection; further pulls return immediately
 * @param bytesInFlightMax the maximum total size of in-flight request bodies; above it, requests with a body are
 *     rejected as busy
 * @param unparsedBytesMax the maximum total size of incomplete frames; the connection that exceeds it is closed
 * @param outboundBytesMax the maximum total size of records that clients have not read yet; above it, pulls are
 *     rejected as busy
 * @param writeHighBytes the write buffer high water mark, above which reading pauses
 * @param writeLowBytes the write buffer low water mark, below which reading resumes
 * @param stalledMs how long a client may leave responses unread before it is disconnected
 * @param idleMs how long a client may be idle before it is disconnected
 * @param sends the send rate limit per connection, enforced by pausing reads
 */
public record RemotingLimits(
        WireLimits wire,
        int connectionsMax,
        int requestsInFlightMax,
        int waitingPullsMax,
        long bytesInFlightMax,
        long unparsedBytesMax,
        long outboundBytesMax,
        int writeHighBytes,
        int writeLowBytes,
        long stalledMs,
        long idleMs,
        Rate sends) {
    /**
     * The largest frame that is read at all. A frame that exceeds {@link WireLimits} but not this size gets a 'too
     * large' response. A frame above this size closes the connection.
     */
    public static final int FRAME_BYTES_READ_MAX = 16 * 1024 * 1024;

    /** The longest read pause for a connection that exceeds its send rate. */
    static final long SEND_PAUSE_MS_MAX = 10_000;

    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    public static final RemotingLimits DEFAULT = new RemotingLimits(
            WireLimits.DEFAULT,
            4096,
            4096,
            8192,
            32 * MIB,
            16 * MIB,
            24 * MIB,
            512 * KIB,
            128 * KIB,
            30_000,
            120_000,
            Rate.UNLIMITED);

    public RemotingLimits {
        checkAtLeast("connectionsMax", connectionsMax, 1);
        checkAtLeast("requestsInFlightMax", requestsInFlightMax, 1);
        checkAtLeast("waitingPullsMax", waitingPullsMax, 1);
        checkAtLeast("stalledMs", stalledMs, 1);
        checkAtLeast("idleMs", idleMs, 1);
        checkAtLeast("bytesInFlightMax", bytesInFlightMax, wire.frameBytesMax());
        checkAtLeast("unparsedBytesMax", unparsedBytesMax, wire.frameBytesMax());
        checkAtLeast("outboundBytesMax", outboundBytesMax, 1);
        checkAtLeast("writeLowBytes", writeLowBytes, 1);
        checkAtLeast("writeHighBytes", writeHighBytes, writeLowBytes);
    }

    public WriteBufferWaterMark waterMark() {
        return new WriteBufferWaterMark(writeLowBytes, writeHighBytes);
    }

    /** Returns the longest read pause for a throttled connection, short enough not to trigger the idle timeout. */
    long sendPauseMsMax() {
        return Math.min(SEND_PAUSE_MS_MAX, Math.max(1, idleMs / 2));
    }

    private static void checkAtLeast(String name, long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: at least " + min + ")");
        }
    }
}
