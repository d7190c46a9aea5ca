package io.ternmq.backup.standby;

import io.ternmq.backup.Round;
import io.ternmq.backup.SiteTiming;
import java.util.concurrent.TimeUnit;

/**
 * How current a standby's copy is. The times that end in Ns are those of the standby's own clock.
 *
 * @param completeMs the copy has everything until this time of the first site
 * @param completeNs when it learnt that
 * @param heardNs when the last round came
 * @param isClaimed whether that round was a claim, after which a starting site waits before it writes the next
 * @param verifiedNs when the last read began that made sure that the source has nothing more
 */
record CopyProgress(long completeMs, long completeNs, long heardNs, boolean isClaimed, long verifiedNs) {
    static CopyProgress of(long completeMs, long nowNs) {
        return new CopyProgress(completeMs, nowNs, nowNs, false, nowNs - 1);
    }

    CopyProgress after(Round round, long nowNs) {
        return round.isComplete() && round.timeMs() > completeMs
                ? new CopyProgress(round.timeMs(), nowNs, nowNs, false, verifiedNs)
                : new CopyProgress(completeMs, completeNs, nowNs, round.isClaim(), verifiedNs);
    }

    CopyProgress verifiedAt(long beginNs) {
        return new CopyProgress(completeMs, completeNs, heardNs, isClaimed, beginNs);
    }

    /** The first term counts the upload's time, and the second holds if the first site's clock is ahead. */
    long lagMs(long nowMs, long nowNs) {
        return Math.max(nowMs - completeMs, TimeUnit.NANOSECONDS.toMillis(nowNs - completeNs));
    }

    boolean isVerifiedSince(long sinceNs) {
        return verifiedNs - sinceNs >= 0;
    }

    /** Returns whether the source has had no new round for longer than a running site pauses. */
    boolean isSilent() {
        long pauseMsMax = SiteTiming.SILENCE_MS + (isClaimed ? SiteTiming.HEARTBEAT_MS : 0);
        return isVerifiedSince(heardNs + TimeUnit.MILLISECONDS.toNanos(pauseMsMax));
    }
}
