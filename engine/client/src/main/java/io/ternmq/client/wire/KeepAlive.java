package io.ternmq.client.wire;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/**
 * Pings a server that stays silent for a while when requests are in flight. A host that loses power or network does not
 * close its connections, so without the ping a long poll would wait for its full timeout. Confined to one event loop.
 */
final class KeepAlive {

    /** The idle time before a ping while a normal request is in flight. */
    static final long IDLE_MS_MAX = 1_000;

    /** The idle time before a ping while only long polls are in flight. */
    static final long LONG_POLL_IDLE_MS_MAX = 5_000;

    /**
     * The minimum ping timeout. It can be short because the server responds to a ping directly on its event loop, where
     * a slow disk causes no delay.
     */
    static final long PING_TIMEOUT_MS_MIN = 1_500;

    /** The part of the request timeout that is left for a retry on another server. */
    private static final long RETRY_MS = 500;

    private static final byte[] NO_SUBSCRIPTION = "{}".getBytes(StandardCharsets.UTF_8);

    private final ServerConnection serverConnection;
    private final long pingTimeoutMs;
    private long sinceMs;
    private boolean pingSent;

    /** @param requestTimeoutMs extends the ping timeout, because a paused server does not respond to pings either */
    KeepAlive(ServerConnection serverConnection, long requestTimeoutMs) {
        this.serverConnection = serverConnection;
        this.pingTimeoutMs = Math.max(PING_TIMEOUT_MS_MIN, requestTimeoutMs - IDLE_MS_MAX - RETRY_MS);
    }

    long idleMs(long nowMs) {
        return nowMs - sinceMs;
    }

    /** Restarts the idle timer, after a read or when the first request goes in flight. */
    void reset(long nowMs) {
        sinceMs = nowMs;
        pingSent = false;
    }

    /**
     * Sends a ping if the server has been silent for too long. Called periodically while requests are in flight. If the
     * ping times out with nothing received, the connection is closed. The same rule applies to every request.
     */
    void check(long nowMs, boolean onlyLongPolls) {
        if (!pingSent && idleMs(nowMs) >= (onlyLongPolls ? LONG_POLL_IDLE_MS_MAX : IDLE_MS_MAX)) {
            pingSent = true;
            CompletableFuture<Integer> _ = new Call(RequestCode.CHECK_CLIENT_CONFIG, "ping the server", pingTimeoutMs)
                    .body(NO_SUBSCRIPTION)
                    .to(serverConnection, RemotingFrame::code);
        }
    }
}
