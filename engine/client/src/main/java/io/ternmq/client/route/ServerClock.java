package io.ternmq.client.route;

import org.agrona.concurrent.EpochClock;

/** The server's time: the local one, corrected by the difference that the last route lookup has shown. Thread-safe. */
public final class ServerClock implements EpochClock {
    /** A smaller difference is left alone, so that synchronized machines agree exactly. */
    private static final long TOLERANCE_MS = 50;

    private final EpochClock local;
    private volatile long offsetMs;

    public ServerClock(EpochClock local) {
        this.local = local;
    }

    @Override
    public long time() {
        return local.time() + offsetMs;
    }

    long localMs() {
        return local.time();
    }

    /**
     * Takes a response's time as the time now, so that a slow response lets nothing expire early.
     *
     * @param askedMs the {@link #localMs} before the request
     */
    void onResponse(long askedMs, long serverMs) {
        long nowMs = local.time();
        boolean agrees = serverMs >= askedMs - TOLERANCE_MS && serverMs <= nowMs + TOLERANCE_MS;
        offsetMs = agrees ? 0 : serverMs - nowMs;
    }
}
