package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;

/**
 * A stretch of the shard's rounds in which it writes only copies, so that they get a segment of their own. Mixed with
 * new messages, which are soon deleted, an archive would be copied again by every {@link Erasure}. Clients wait during a
 * run, so it is short, and they get as much time afterwards. Shard thread only.
 */
final class CopyRun {
    /** What one round copies, and therefore shares an fsync. It fits one Raft entry. */
    static final long ROUND_BYTES = 1 << 20;

    private static final long BYTES_MAX = 32 << 20;
    private static final long MS_MAX = 200;

    /** A checkpoint takes every other round. After more rounds without a copy, the copies wait for something else. */
    private static final int IDLE_ROUNDS_MAX = 3;

    /** Fewer copies than this part of a segment do not deserve a file. */
    private static final int SEGMENT_DIVISOR = 16;

    private final CommitLog log;
    private final long segmentBytes;
    private boolean isActive;
    private long beginMs;
    private long beginPosition;
    private long roundPosition;
    private int idleRounds;

    CopyRun(CommitLog log, long segmentBytes) {
        this.log = log;
        this.segmentBytes = segmentBytes;
    }

    boolean isWorthwhile(long copyBytes) {
        return copyBytes >= segmentBytes / SEGMENT_DIVISOR;
    }

    boolean isActive() {
        return isActive;
    }

    /** The current round may have new messages, so the first copy must wait for the next one. */
    void begin(long nowMs) {
        isActive = true;
        beginMs = nowMs;
        beginPosition = log.endPosition();
        idleRounds = 0;
        log.separateCopies(true);
    }

    void beginRound() {
        if (!log.acceptsMoves()) {
            log.settleMovesNow(); // waiting for the background fsync would end the run
        }
        roundPosition = log.endPosition();
    }

    /** Returns whether the run may have another round. */
    boolean endRound(long nowMs) {
        idleRounds = log.endPosition() > roundPosition ? 0 : idleRounds + 1;
        return idleRounds < IDLE_ROUNDS_MAX
                && nowMs - beginMs < MS_MAX
                && log.endPosition() - beginPosition < Math.min(BYTES_MAX, segmentBytes / 2);
    }

    /** Returns how long to leave the shard to its clients after the run, in milliseconds. */
    long pauseMs(long nowMs) {
        return Math.max(1, Math.min(MS_MAX, nowMs - beginMs));
    }

    void end() {
        isActive = false;
        log.separateCopies(false);
    }
}
