package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.SegmentExtent;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.ErasureRequests;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.compaction.Liveness;
import io.ternmq.shard.compaction.SegmentCensus;
import io.ternmq.shard.retention.SegmentUsage.Usage;
import io.ternmq.shard.state.ErasureState;
import io.ternmq.shard.state.ShardState;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the segments to free, the emptiest first, as the cleaner of a log-structured file system does. It accepts at
 * most one copied byte for each freed byte, unless the disk is {@linkplain DiskPressure short of space} or an
 * {@link Erasure} is due. Shard thread only, except {@link #work} and {@link #deadBytes}.
 */
final class SegmentChooser {
    // The share of a segment that may be live, in states of rising need.
    private static final double CHEAP_SHARE = 0.2;
    private static final double LARGE_LOG_SHARE = 0.5;
    private static final double OVER_LIMIT_SHARE = 0.8;
    private static final double SHORT_DISK_SHARE = 0.9;
    private static final double FULL_DISK_SHARE = 0.98;
    private static final double ERASED_SHARE = Double.POSITIVE_INFINITY;

    /** Followers, and duplicate detection after a failover, need the younger segments. */
    private static final long SEGMENT_AGE_MS_MIN = 60_000;

    /** Converts the cost of a census to the pause after it, so that it takes about a hundredth of the time. */
    private static final long CENSUS_COST_PER_PAUSE_MS = 200;

    private static final long INTERVAL_MS = 10_000;
    private static final long INTERVALS_PER_ERASURE_TIME = 32;
    private static final long PAUSE_MS = 10;

    private final CommitLog log;
    private final ShardState state;
    private final long segmentBytes;
    private final DiskPressure pressure;
    private final Expiry expiry;
    private final SegmentUsage usages;
    private final CheckpointPrompt prompt;
    private final Erasure erasure;
    private final ReadScratch scratch = new ReadScratch();

    private volatile @Nullable Census census;
    private volatile long deadBytes;
    private boolean isSurveyed;
    private boolean isShort;

    /** A census stands until its cheap segments are freed. Otherwise newer and emptier ones could always come first. */
    private boolean wasCheap;

    /** @param nextMs before this time, only a disk that is short of space gets a new census */
    private record Census(SegmentCensus counts, long position, long nextMs) {}

    /** The result of one attempt to choose. */
    sealed interface Verdict {}

    /** Nothing is to be freed now. */
    record Postponement(long pauseMs) implements Verdict {}

    /**
     * Segments that are worth freeing, as far as the census shows.
     *
     * @param shareMax the share of the run that may turn out to be live
     * @param isShort whether the disk is short of space
     */
    record Victim(SegmentRun run, double shareMax, boolean isShort, Liveness liveness) implements Verdict {
        boolean isErased() {
            return shareMax == ERASED_SHARE;
        }
    }

    SegmentChooser(
            CommitLog log,
            ShardState state,
            long segmentBytes,
            DiskPressure pressure,
            Expiry expiry,
            SegmentUsage usages,
            CheckpointPrompt prompt,
            Erasure erasure) {
        this.log = log;
        this.state = state;
        this.segmentBytes = segmentBytes;
        this.pressure = pressure;
        this.expiry = expiry;
        this.usages = usages;
        this.prompt = prompt;
        this.erasure = erasure;
    }

    /** Runs one step of the census on the log's background thread, and returns whether there was one. */
    boolean work() {
        Census current = census;
        if (current == null || current.counts.isDone()) {
            return false;
        }
        current.counts.work();
        return true;
    }

    long deadBytes() {
        return deadBytes;
    }

    void onSurveyed() {
        isSurveyed = true;
    }

    void forgetCensus() {
        census = null;
        deadBytes = 0;
        pressure.setRetained(0);
    }

    Verdict choose(long nowMs, Consumer<Command> executor) {
        Expiry.Totals totals = expiry.totals();
        Census current = census;
        if (totals == null || (current == null && !isSurveyed)) {
            return new Postponement(intervalMs());
        }
        if (!log.movesSettled() || (current != null && !current.counts.isDone())) {
            return new Postponement(PAUSE_MS);
        }
        if (current == null) {
            return beginCensus(totals, nowMs);
        }
        boolean isOutdated = isSurveyed && log.endPosition() != current.position;
        if (isOutdated && !wasCheap && (isShort || nowMs >= current.nextMs)) {
            return beginCensus(totals, nowMs + current.counts.cost() / CENSUS_COST_PER_PAUSE_MS);
        }
        List<Usage> all = usages.of(current.counts, log.deleted(), nowMs);
        double share = allowedShare(all, totals);
        SegmentExtent due = erasure.advance(() -> LivenessSnapshot.forFreeing(state, totals), nowMs, executor);
        long heldPosition = log.copiedFromPosition();
        Usage chosen = chooseAmong(all, share, due, heldPosition, nowMs, executor);
        boolean isCensusPostponed = wasCheap && isOutdated;
        wasCheap = chosen != null && chosen.liveShare() <= CHEAP_SHARE;
        if (chosen == null) {
            return new Postponement(isCensusPostponed || erasure.isBusy() ? PAUSE_MS : intervalMs());
        }
        // With the state of the census, what has died since would be copied past the end of an erasure.
        Liveness liveness = LivenessSnapshot.forFreeing(state, totals);
        if (due != null && chosen.segment().begin() == due.begin()) {
            return new Victim(new SegmentRun(List.of(chosen)), ERASED_SHARE, isShort, liveness);
        }
        long endMax = Math.min(
                log.checkpointedPosition(), chosen.segment().end() <= heldPosition ? heldPosition : Long.MAX_VALUE);
        Predicate<Usage> mayJoin = usage -> usage.liveShare() <= CHEAP_SHARE
                && usage.segment().end() <= endMax
                && usage.segment().sealedMs() < sealedBeforeMs(share, nowMs)
                && usages.mayJoinRun(usage.segment())
                && (due == null || usage.segment().begin() != due.begin());
        long liveBytesMax = Math.min(segmentBytes, log.bytesForCopies()) / 2;
        return new Victim(SegmentRun.around(chosen, all, mayJoin, liveBytesMax), share, isShort, liveness);
    }

    private Verdict beginCensus(Expiry.Totals totals, long nextMs) {
        isSurveyed = false;
        long position = log.committedPosition(); // a record of this round may begin a segment
        var counts = new SegmentCensus(log, LivenessSnapshot.of(state, totals), segmentBytes, scratch);
        census = new Census(counts, position, nextMs);
        log.wakeBackground();
        return new Postponement(PAUSE_MS);
    }

    /** An erasure takes several steps, each of which may wait for this interval. */
    private long intervalMs() {
        return Math.max(PAUSE_MS, Math.min(INTERVAL_MS, log.retention().erasureMs() / INTERVALS_PER_ERASURE_TIME));
    }

    private double allowedShare(List<Usage> all, Expiry.Totals totals) {
        long logBytes = all.stream().mapToLong(usage -> usage.segment().bytes()).sum();
        long liveBytes = all.stream()
                .mapToLong(usage -> Math.min(usage.liveBytes(), usage.segment().bytes()))
                .sum();
        deadBytes = logBytes - liveBytes;
        pressure.setRetained(liveBytes);
        boolean isFull = log.isDiskFull();
        isShort = isFull
                || pressure.isShort(deadBytes, 0, segmentBytes)
                || pressure.isTooLargeForReplica(logBytes, liveBytes);
        if (isShort) {
            return isFull ? FULL_DISK_SHARE : SHORT_DISK_SHARE;
        }
        if (logBytes - totals.ownBytes() > log.retention().bytesMax()
                && logBytes - segmentBytes > liveBytes / OVER_LIMIT_SHARE) {
            return OVER_LIMIT_SHARE;
        }
        return logBytes - segmentBytes > liveBytes / LARGE_LOG_SHARE ? LARGE_LOG_SHARE : CHEAP_SHARE;
    }

    private static long sealedBeforeMs(double share, long nowMs) {
        return share > LARGE_LOG_SHARE ? Long.MAX_VALUE : nowMs - SEGMENT_AGE_MS_MIN;
    }

    /**
     * @param due the segment that an erasure waits for, which comes after those that free space
     * @param heldPosition a copy of the log needs the segments from here on, which go only if space is short
     */
    private @Nullable Usage chooseAmong(
            List<Usage> all,
            double share,
            @Nullable SegmentExtent due,
            long heldPosition,
            long nowMs,
            Consumer<Command> executor) {
        long sealedBeforeMs = sealedBeforeMs(share, nowMs);
        long dueSealedBeforeMs = nowMs - log.retention().erasureMs() / 8;
        long checkpointed = log.checkpointedPosition();
        long freeBytes = log.bytesForCopies();
        boolean isFull = log.isDiskFull();
        boolean waitsForCheckpoint = false;
        boolean waitsForCheaper = false;
        Usage held = null;
        for (Usage usage : all) {
            SegmentExtent segment = usage.segment();
            boolean isDue = due != null && segment.begin() == due.begin();
            // Waiting for a checkpoint is better than copying most of another segment.
            boolean isWanted =
                    usage.liveShare() <= (waitsForCheaper || held != null ? Math.min(share, LARGE_LOG_SHARE) : share);
            if ((isWanted || isDue)
                    && (segment.sealedMs() < sealedBeforeMs || (isDue && segment.sealedMs() < dueSealedBeforeMs))
                    && (isFull || !usages.isUnreadable(segment))
                    && fits(usage.liveBytes(), freeBytes)) {
                if (segment.end() > checkpointed) {
                    waitsForCheckpoint = true;
                    waitsForCheaper |= usage.liveShare() <= CHEAP_SHARE;
                } else if (segment.end() <= heldPosition || isDue) {
                    return usage;
                } else if (held == null && share > LARGE_LOG_SHARE) {
                    held = usage;
                }
            }
        }
        if (held != null) {
            return held;
        }
        prompt.run(waitsForCheckpoint, nowMs, executor);
        giveUpMoving(executor);
        return null;
    }

    /** Returns whether copies of so many bytes fit the free space. */
    static boolean fits(long bytes, long freeBytes) {
        return bytes == 0 || freeBytes >= bytes + bytes / 8 + Decision.RECORDS_BYTES;
    }

    /** Call when no segment is worth freeing, not even one that an abandoned evacuation has emptied in part. */
    private void giveUpMoving(Consumer<Command> executor) {
        ErasureState stored = ErasureState.of(state);
        if (stored.movingPosition() != ErasureState.NOT_MOVING && log.hasSpace(Decision.RECORDS_BYTES, true)) {
            executor.accept(new InternalCommand(decision ->
                    ErasureRequests.store(decision, Evacuation.giveUpMoving(stored, log, decision.nowMs()))));
        }
    }
}
