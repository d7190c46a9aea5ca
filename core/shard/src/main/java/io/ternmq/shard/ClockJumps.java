package io.ternmq.shard;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.command.Decision;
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
 * during a gap. The gaps are persisted as a setting in the log. Shard thread only.
 */
final class ClockJumps {
    static final SettingKey KEY = new SettingKey("TERN_TIME", "unseen");

    /** The maximum number of clock jumps (gaps) that are kept. Beyond it, the oldest ones are merged. */
    static final int GAPS_MAX = 32;

    /** Gaps shorter than the shortest retention time divided by this value are ignored. */
    private static final int MIN_GAP_DIVISOR = 16;

    private static final long MIN_GAP_MS = TimeUnit.MINUTES.toMillis(1);
    private static final String SEPARATOR = " ";

    /**
     * A clock jump of {@code ms} that ended at {@code endMs}. Earlier data is that much younger than its timestamp
     * says.
     */
    private record Gap(long endMs, long ms) {}

    private final LongSupplier retentionMs;
    private final LongSupplier shortestTopicMs;
    private final List<Gap> gaps = new ArrayList<>();
    private boolean changed;
    private boolean keepsOldGaps;

    /**
     * @param retentionMs the server's retention time
     * @param shortestTopicMs the shortest retention time that a topic declares
     * @param persisted the persisted setting, or null if there is none
     */
    ClockJumps(LongSupplier retentionMs, LongSupplier shortestTopicMs, @Nullable String persisted) {
        this.shortestTopicMs = shortestTopicMs;
        this.retentionMs = retentionMs;
        gaps.addAll(parse(persisted));
    }

    private static List<Gap> parse(@Nullable String persisted) {
        List<Gap> gaps = new ArrayList<>();
        String[] fields = persisted == null ? new String[0] : persisted.split(SEPARATOR, -1);
        for (int i = 1; i + 1 < fields.length; i += 2) {
            gaps.add(new Gap(Long.parseLong(fields[i]), Long.parseLong(fields[i + 1])));
        }
        return gaps;
    }

    /** Like {@link #ageMs}, from the persisted setting. Thread-safe. */
    static long persistedAgeMs(@Nullable String persisted, long timeMs, long nowMs) {
        return ageMs(parse(persisted), timeMs, nowMs);
    }

    /**
     * Registers a forward clock jump.
     *
     * @param nowMs the shard time after the jump
     * @return whether the jump is long enough to count
     */
    boolean add(long nowMs, long ms) {
        if (!isSignificant(ms)) {
            return false;
        }
        gaps.removeIf(gap -> !keepsOldGaps && ageMs(gap.endMs, nowMs) > retentionMs.getAsLong());
        if (gaps.size() == GAPS_MAX) {
            Gap first = gaps.remove(0);
            gaps.set(0, new Gap(gaps.get(0).endMs, gaps.get(0).ms + first.ms));
        }
        gaps.add(new Gap(nowMs, ms));
        changed = true;
        return true;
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
            ageMs -= timeMs < gap.endMs ? gap.ms : 0;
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
        StringBuilder text = new StringBuilder().append(decision.nowMs());
        gaps.forEach(gap ->
                text.append(SEPARATOR).append(gap.endMs).append(SEPARATOR).append(gap.ms));
        decision.state().settings().decidePut(KEY, text.toString()).ifPresent(decision::append);
        changed = false;
    }

    private boolean isSignificant(long ms) {
        return ms >= MIN_GAP_MS
                && ms >= Math.min(retentionMs.getAsLong(), shortestTopicMs.getAsLong()) / MIN_GAP_DIVISOR;
    }
}
