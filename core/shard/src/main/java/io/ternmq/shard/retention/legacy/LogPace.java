package io.ternmq.shard.retention.legacy;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.compaction.Liveness;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.retention.CheckpointPrompt;
import io.ternmq.shard.retention.DiskPressure;
import io.ternmq.shard.retention.Expiry;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides when the oldest segments are freed under retention per topic: if they hold little retained data,
 * or if the log is larger than twice the retained data plus one segment. At that size, one pass through
 * the whole log (a lap) frees at least as many bytes as it copies. Copying therefore writes no more than clients
 * did, unless the disk is {@linkplain DiskPressure short of space} or {@link LapErasure} is due. Shard thread only.
 */
public final class LogPace {
    /** No trim is due. */
    public static final long NONE = -1;

    /** A scan is running; ask again soon. */
    public static final long PENDING = -2;

    private static final double GROWTH = 2;

    /** The allowed ratio of log size to retained data while the log exceeds the server's size limit. */
    private static final double GROWTH_OVER_LIMIT = 1.25;

    /** The ratio on a disk that is short of space. Up to ten bytes are copied per byte freed. */
    private static final double GROWTH_UNDER_PRESSURE = 1.1;

    /** The ratio while sends are rejected, and the one at which an urgent lap ends early. */
    private static final double GROWTH_ON_FULL_DISK = 1.02;

    /** How long copies wait for the space of the last trim, whose files are deleted in the background. */
    private static final long DELETION_WAIT_MS = 2_000;

    /**
     * A trim is cheap if at most this share of its range must be copied. Such a trim frees more space than the copies
     * take, even for small messages with many keys.
     */
    private static final double CHEAP_SHARE = 0.2;

    /**
     * The minimum age at which a segment is deleted. Followers and duplicate detection after a failover need the
     * younger segments.
     */
    private static final long SEGMENT_AGE_MS_MIN = 60_000;

    private static final int SEGMENTS_MAX = 64;

    /**
     * Converts a scan's cost to milliseconds of pause. A scan that finds nothing to delete is followed by a pause of
     * about a hundred times its duration.
     */
    private static final long SCAN_COST_PER_PAUSE_MS = 200;

    private final CommitLog log;
    private final ShardState state;
    private final Expiry expiry;
    private final Compaction compaction;
    private final DelayedDelivery delayed;
    private final TimedDelivery timed;
    private final long segmentBytes;
    private final DiskPressure pressure;
    private final LapErasure erasure;
    private final CheckpointPrompt prompt;

    /** The end of a lap that began for lack of space. It outlasts the pressure, or it would begin again. */
    private long urgentEnd = NONE;

    private boolean isShort;
    private long trimmedMs;
    private volatile long deadBytes;

    private long candidate = NONE;
    private boolean mustFree;
    private int segmentCount = 1;
    private long nextScanMs;
    private long scannedLogBytes = NONE;

    /**
     * The bytes that the last pass through the log copied in addition to the counted retained data. They come from half
     * messages, the latest messages of compacted keys, and the overhead of messages with many keys. They are treated as
     * retained, so that a log full of them is not copied endlessly.
     */
    private long uncountedBytes;

    private long uncountedSinceMs;
    private long retainedAfterLap = NONE;
    private long lapEnd = NONE;
    private long lapUncountedBytes;
    private long countedBytes;

    public LogPace(
            CommitLog log,
            ShardState state,
            LogSettings settings,
            DiskPressure pressure,
            Expiry expiry,
            Compaction compaction,
            DelayedDelivery delayed,
            TimedDelivery timed) {
        this.log = log;
        this.state = state;
        this.expiry = expiry;
        this.compaction = compaction;
        this.delayed = delayed;
        this.timed = timed;
        this.segmentBytes = settings.segmentBytes();
        this.pressure = pressure;
        this.erasure = new LapErasure(log, state);
        this.prompt = new CheckpointPrompt(log);
    }

    /**
     * Discards the scan and the results of earlier passes through the log, because the retention of a topic has
     * changed.
     */
    public void reset() {
        candidate = NONE;
        nextScanMs = 0;
        scannedLogBytes = NONE;
        uncountedBytes = 0;
        lapEnd = NONE;
        if (!expiry.isActive()) {
            urgentEnd = NONE;
            pressure.setRetained(0);
            deadBytes = 0;
        }
    }

    /**
     * Returns the position to which the log is to be trimmed after {@link Compaction#relocate}, or {@link #NONE} or
     * {@link #PENDING}.
     */
    public long choose(long nowMs, Consumer<Command> executor) {
        if (candidate != NONE) {
            Compaction.Found found = compaction.found();
            return found == null ? PENDING : judge(found, nowMs);
        }
        Expiry.Totals totals = expiry.totals();
        if (totals == null || totals.startPosition() != log.startPosition()) {
            return NONE;
        }
        if (retainedAfterLap == NONE) {
            retainedAfterLap = totals.retainedBytes();
        } else if (retainedAfterLap != totals.retainedBytes()
                && nowMs - uncountedSinceMs > log.retention().ageMs()) {
            // The uncounted data may have expired by now. Only another pass through the log can tell.
            uncountedBytes = 0;
        }
        long retainedBytes = totals.retainedBytes() + uncountedBytes;
        pressure.setRetained(retainedBytes);
        deadBytes = Math.max(0, totals.logBytes() - retainedBytes);
        double growth = allowedGrowth(totals, retainedBytes);
        mustFree = totals.logBytes() - segmentBytes > growth * retainedBytes;
        urgentEnd = mustFree ? urgentEnd : NONE;
        mustFree |= erasure.isDue(retainedBytes, nowMs);
        long sealedBeforeMs = growth < GROWTH ? Long.MAX_VALUE : nowMs - SEGMENT_AGE_MS_MIN;
        long needed = delayed.firstWaitingPosition();
        long position = log.sealedPosition(segmentCount, Math.min(needed, log.checkpointedPosition()), sealedBeforeMs);
        boolean isBlocked = position == log.startPosition();
        prompt.run(isBlocked && mustFree && log.sealedPosition(1, needed, sealedBeforeMs) > position, nowMs, executor);
        if (isBlocked || (!mustFree && (nowMs < nextScanMs || totals.logBytes() == scannedLogBytes))) {
            return NONE;
        }
        scannedLogBytes = totals.logBytes();
        scan(position, totals);
        return PENDING;
    }

    private double allowedGrowth(Expiry.Totals totals, long retainedBytes) {
        boolean isFull = log.isDiskFull();
        isShort = isFull
                || pressure.isShort(deadBytes, totals.growthBytes(), retainedBytes)
                || pressure.isTooLargeForReplica(totals.logBytes(), retainedBytes);
        if (isFull || isUrgent()) {
            return GROWTH_ON_FULL_DISK;
        }
        if (isShort) {
            return GROWTH_UNDER_PRESSURE;
        }
        return totals.logBytes() - totals.ownBytes() > log.retention().bytesMax() ? GROWTH_OVER_LIMIT : GROWTH;
    }

    /** Call when compaction removes messages of a topic. */
    void onRemoval(String topic) {
        erasure.onRemoval(topic);
    }

    /** Estimates what a lap would free. Thread-safe. */
    public long deadBytes() {
        return deadBytes;
    }

    /** Returns whether messages are being copied because the disk is short of space. */
    public boolean isUrgent() {
        return log.startPosition() < urgentEnd;
    }

    /**
     * Starts a scan for the messages to copy before a trim. The scan skips timers and half messages, which are copied
     * separately. It also skips delay-level messages, which block the trim while they are pending.
     */
    private void scan(long position, Expiry.Totals totals) {
        int[] waiting = Stream.of(Names.TIMER_TOPIC, Names.SCHEDULE_TOPIC, Names.HALF_TOPIC, Names.FORWARD_TOPIC)
                .flatMap(name -> Stream.ofNullable(state.topics().get(name)))
                .map(Topic::queueNos)
                .flatMapToInt(IntStream::of)
                .sorted()
                .toArray();
        int[] queueNos = IntStream.of(state.topics().liveQueues())
                .filter(queueNo -> Arrays.binarySearch(waiting, queueNo) < 0)
                .toArray();
        compaction.scanRetained(Liveness.of(queueNos, totals.compactBefore(state)), 0, position);
        candidate = position;
    }

    private long judge(Compaction.Found found, long nowMs) {
        long position = candidate;
        candidate = NONE;
        long timerBytes = timed.bytesBefore(position);
        long bytes = found.bytes() + timerBytes;
        if (segmentCount == 1) {
            pressure.onSegmentScanned(bytes);
        }
        boolean isCheap = bytes <= CHEAP_SHARE * (position - log.startPosition())
                && state.halfMessages().idsIn(0, position).isEmpty();
        boolean fits = bytes == 0 || log.bytesForCopies() >= bytes + bytes / 8 + Decision.RECORDS_BYTES;
        if (segmentCount > 1 && (!isCheap || bytes > segmentBytes || !fits)) {
            segmentCount = 1;
            scannedLogBytes = NONE;
            compaction.cancel();
            return PENDING;
        }
        if (!fits && nowMs - trimmedMs < DELETION_WAIT_MS) {
            candidate = position;
            return PENDING;
        }
        if (!fits || (!isCheap && !mustFree)) {
            nextScanMs = nowMs + found.cost() / SCAN_COST_PER_PAUSE_MS;
            compaction.cancel();
            return NONE;
        }
        segmentCount = isCheap ? Math.min(SEGMENTS_MAX, 2 * segmentCount) : 1;
        if (isShort && !isCheap && !isUrgent()) {
            urgentEnd = log.sealedPosition(Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
        }
        countedBytes = found.keptBytes() + timerBytes;
        if (lapEnd == NONE) {
            lapEnd = log.sealedPosition(Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
            lapUncountedBytes = 0;
        }
        return position;
    }

    /** Call after the log was trimmed to a chosen position. */
    public void trimmed(long copiedBytes, long nowMs) {
        lapUncountedBytes += Math.max(0, copiedBytes - countedBytes);
        if (log.startPosition() >= lapEnd) {
            lapEnd = NONE;
            uncountedBytes = lapUncountedBytes;
            uncountedSinceMs = nowMs;
            retainedAfterLap = NONE;
        }
        scannedLogBytes = NONE;
        trimmedMs = nowMs;
        prompt.onDeleted(nowMs);
        expiry.surveyNow();
    }
}
