package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.record.LogTrimmed;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the segments to delete while {@link Expiry} is active. The oldest segments are deleted if they hold little
 * retained data, or if the log is larger than twice the retained data plus one segment. At that size, one pass through
 * the whole log (a lap) frees at least as many bytes as it copies. Copying therefore never writes more than clients
 * did. Shard thread only.
 */
public final class LogPace {
    /** No trim is due. */
    public static final long NONE = -1;

    /** A scan is running; ask again soon. */
    public static final long PENDING = -2;

    private static final double GROWTH = 2;

    /**
     * The allowed ratio of log size to retained data when the disk is nearly full or the log exceeds the server's size
     * limit. At this ratio, up to four bytes are copied per byte freed.
     */
    private static final double GROWTH_UNDER_PRESSURE = 1.25;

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

    private static final long FOLLOWER_CHECKPOINT_MS = 10_000;

    private final CommitLog log;
    private final ShardState state;
    private final Expiry expiry;
    private final Compaction compaction;
    private final DelayedDelivery delayed;
    private final TimedDelivery timed;
    private final long segmentBytes;
    private final long reserveBytes;

    /** The most that copying one segment has needed. The keys of the copies can outweigh a batch of tiny messages. */
    private long segmentCopyBytes;

    private long candidate = NONE;
    private boolean isOversize;
    private int segmentCount = 1;
    private long nextScanMs;
    private long scannedLogBytes = NONE;
    private long followerRecordMs = Long.MAX_VALUE;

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
        this.segmentCopyBytes = segmentBytes;
        this.reserveBytes = settings.reserveBytes();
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
            log.reserveForCopies(0);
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
        log.reserveForCopies(copyBytes(Math.min(segmentCopyBytes, retainedBytes)));
        boolean isPressed = log.diskSpace().usableBytes() < reserveBytes + 2 * copyBytes(segmentCopyBytes)
                || totals.logBytes() - totals.ownBytes() > log.retention().bytesMax();
        isOversize = totals.logBytes() - segmentBytes > (isPressed ? GROWTH_UNDER_PRESSURE : GROWTH) * retainedBytes;
        long sealedBeforeMs = isPressed ? Long.MAX_VALUE : nowMs - SEGMENT_AGE_MS_MIN;
        long needed = Math.min(
                delayed.firstWaitingPosition(), state.producerTransactions().heldPosition());
        long position = log.sealedPosition(segmentCount, Math.min(needed, log.checkpointedPosition()), sealedBeforeMs);
        boolean isBlocked = position == log.startPosition();
        if (nowMs >= followerRecordMs
                || (isBlocked && isOversize && log.sealedPosition(1, needed, sealedBeforeMs) > position)) {
            promptCheckpoint(isBlocked && isOversize, executor);
        }
        if (isBlocked || (!isOversize && (nowMs < nextScanMs || totals.logBytes() == scannedLogBytes))) {
            return NONE;
        }
        scannedLogBytes = totals.logBytes();
        scan(position, totals);
        return PENDING;
    }

    /** Returns the free space that copying needs, including other records that may be written meanwhile. */
    private static long copyBytes(long bytes) {
        return bytes + bytes / 4;
    }

    /**
     * Appends a no-op record, so that an idle log gets another checkpoint. On the leader and on followers, a segment is
     * deleted only after two checkpoints at different positions.
     */
    private void promptCheckpoint(boolean isNeededHere, Consumer<Command> executor) {
        if (log.hasSpace(Expiry.SPARE_BYTES, true)) {
            followerRecordMs = Long.MAX_VALUE;
            executor.accept(new InternalCommand(decision -> decision.append(new LogTrimmed(log.startPosition()))));
            if (isNeededHere) {
                log.requestCheckpoint();
            }
        }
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
        Map<Integer, Long> compactBefore = new HashMap<>(totals.compactBefore());
        compactBefore.keySet().removeIf(queueNo -> !state.isCompactedOnTrim(queueNo));
        compaction.scanRetained(queueNos, position, queueNo -> compactBefore.getOrDefault(queueNo, 0L));
        candidate = position;
    }

    private long judge(Compaction.Found found, long nowMs) {
        long position = candidate;
        candidate = NONE;
        long timerBytes = timed.bytesBefore(position);
        long bytes = found.bytes() + timerBytes;
        if (segmentCount == 1) {
            segmentCopyBytes = Math.max(segmentCopyBytes, bytes);
        }
        boolean isCheap = bytes <= CHEAP_SHARE * (position - log.startPosition())
                && state.halfMessages().idsBefore(position).isEmpty();
        boolean fits = bytes == 0 || log.diskSpace().usableBytes() >= bytes + bytes / 8 + Decision.RECORDS_BYTES;
        if (segmentCount > 1 && (!isCheap || bytes > segmentBytes || !fits)) {
            segmentCount = 1;
            scannedLogBytes = NONE;
            compaction.cancel();
            return PENDING;
        }
        if (!fits || (!isCheap && !isOversize)) {
            nextScanMs = nowMs + found.cost() / SCAN_COST_PER_PAUSE_MS;
            compaction.cancel();
            return NONE;
        }
        segmentCount = isCheap ? Math.min(SEGMENTS_MAX, 2 * segmentCount) : 1;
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
        followerRecordMs = nowMs + FOLLOWER_CHECKPOINT_MS;
        expiry.surveyNow();
    }
}
