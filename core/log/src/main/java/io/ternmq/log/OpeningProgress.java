package io.ternmq.log;

import org.agrona.concurrent.EpochClock;

/** Reports recovery progress every few seconds, so that a long startup is not mistaken for a hang. */
final class OpeningProgress {
    static final long INTERVAL_MS = 3_000;

    private final EpochClock clock;
    private final LogListener listener;
    private long toldMs;
    private long begin;
    private long end;

    OpeningProgress(EpochClock clock, LogListener listener) {
        this.clock = clock;
        this.listener = listener;
        this.toldMs = clock.time();
    }

    /** Sets the range that will be read. */
    void begin(long newBegin, long newEnd) {
        begin = newBegin;
        end = newEnd;
    }

    /** Records that everything before the position has been read. */
    void at(long position) {
        long nowMs = clock.time();
        if (nowMs - toldMs >= INTERVAL_MS) {
            toldMs = nowMs;
            listener.opening(position - begin, end - begin);
        }
    }
}
