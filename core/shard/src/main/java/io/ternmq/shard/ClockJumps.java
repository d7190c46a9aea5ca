package io.ternmq.shard;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.ClockGaps.Gap;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.legacy.ClockGapsText;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks forward jumps of the wall clock, called gaps here. A gap is caused by a clock adjustment or by downtime, and
 * the two cannot be told apart. A briefly wrong clock must not make retention delete recent messages, so a gap does not
 * count towards the age of the data written before it. This needs no extra disk space, because nothing is written
 * during a gap. The gaps are persisted in the log. Shard thread only.
 */
final class ClockJumps {
    static final StateKey<ClockGaps> KEY = StateType.of(StateKind.CLOCK_JUMPS, ClockGaps.class, new ClockGapsText())
            .key();

    /** The maximum number of clock jumps (gaps) that are kept. Beyond it, the oldest ones are merged. */
    static final int GAPS_MAX = 32;

    /** A downtime shorter than the shortest retention time divided by this value is no gap. */
    private static final int MIN_GAP_DIVISOR = 16;

    private static final long MIN_GAP_MS = TimeUnit.MINUTES.toMillis(1);

    private final LongSupplier retentionMs;
    private final LongSupplier shortestTopicMs;
    private final List<Gap> gaps = new ArrayList<>();
    private boolean changed;
    private boolean keepsOldGaps;

    /**
     * @param retentionMs the server's retention time
     * @param shortestTopicMs the shortest retention time that a topic declares
     * @param persisted the persisted gaps, or null if there are none
     */
    ClockJumps(LongSupplier retentionMs, LongSupplier shortestTopicMs, @Nullable ClockGaps persisted) {
        this.shortestTopicMs = shortestTopicMs;
        this.retentionMs = retentionMs;
        gaps.addAll(gapsOf(persisted));
    }

    private static List<Gap> gapsOf(@Nullable ClockGaps persisted) {
        return persisted == null ? List.of() : persisted.gaps();
    }

    /** Like {@link #ageMs}, from the persisted gaps. Thread-safe. */
    static long persistedAgeMs(@Nullable ClockGaps persisted, long timeMs, long nowMs) {
        return ageMs(gapsOf(persisted), timeMs, nowMs);
    }

    /**
     * Registers a gap.
     *
     * @param nowMs the shard time after it
     * @param downtimeMs counts only if it is long, because every restart has one
     * @param jumpMs as measured against the monotonic clock; always counts
     * @return the length of the gap; 0 if there is none
     */
    long add(long nowMs, long downtimeMs, long jumpMs) {
        long ms = jumpMs + (isSignificant(downtimeMs) ? downtimeMs : 0);
        if (ms == 0) {
            return 0;
        }
        gaps.removeIf(gap -> !keepsOldGaps && ageMs(gap.endMs(), nowMs) > retentionMs.getAsLong());
        if (gaps.size() == GAPS_MAX) {
            Gap first = gaps.remove(0);
            gaps.set(0, new Gap(gaps.get(0).endMs(), gaps.get(0).ms() + first.ms()));
        }
        gaps.add(new Gap(nowMs, ms));
        changed = true;
        return ms;
    }

    /** Returns the age, for retention, of data written at the given time. */
    long ageMs(long timeMs, long nowMs) {
        return ageMs(gaps, timeMs, nowMs);
    }

    /** Returns {@link #ageMs} at a fixed time, as a function that any thread may call. */
    LongUnaryOperator agesAt(long nowMs) {
        List<Gap> known = List.copyOf(gaps);
        return timeMs -> ageMs(known, timeMs, nowMs);
    }

    /**
     * Sets whether clock jumps are remembered for longer than the server's retention time. That is needed if some
     * topics keep their messages longer.
     */
    void keepOldGaps(boolean keeps) {
        keepsOldGaps = keeps;
    }

    private static long ageMs(List<Gap> gaps, long timeMs, long nowMs) {
        long ageMs = nowMs - timeMs;
        for (Gap gap : gaps) {
            ageMs -= timeMs < gap.endMs() ? gap.ms() : 0;
        }
        return ageMs;
    }

    boolean isChanged() {
        return changed;
    }

    /**
     * Called on clean shutdown, so that the next startup does not mistake the idle time since the last write for a
     * jump.
     */
    void onShutdown(long nowMs, long lastWrittenMs) {
        changed |= isSignificant(nowMs - lastWrittenMs);
    }

    /** Writes the gaps to the log. The record's timestamp also shows that the shard was running at that time. */
    void persist(Decision decision) {
        if (!decision.hasSpace(Decision.RECORDS_BYTES)) {
            return;
        }
        decision.put(KEY, new ClockGaps(decision.nowMs(), gaps));
        changed = false;
    }

    private boolean isSignificant(long ms) {
        return ms >= MIN_GAP_MS
                && ms >= Math.min(retentionMs.getAsLong(), shortestTopicMs.getAsLong()) / MIN_GAP_DIVISOR;
    }
}
