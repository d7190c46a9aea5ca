package io.ternmq.shard;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.legacy.ClockHistoryText;
import io.ternmq.shard.state.ShardState;
import java.util.concurrent.TimeUnit;

/**
 * Notices the steps of the system clock, and stores the {@link ClockHistory} in the log. Shard thread
 * only, except {@link #history}.
 */
final class ClockRecorder {
    private static final StateKey<ClockHistory> KEY = StateType.of(
                    StateKind.CLOCK_HISTORY, ClockHistory.class, new ClockHistoryText())
            .key();

    /** Smaller differences are not recorded, and so limit the precision of a restore point after such a step. */
    private static final long TOLERANCE_MS = 200;

    private final ShardClock clock;
    private volatile ClockHistory history;
    private boolean isChanged;
    private long lastLogMs;
    private long lastClockMs;
    private long lastNanos;

    /** @param lastEntryMs the timestamp of the last log entry; 0 in a new log */
    ClockRecorder(ShardClock clock, ShardState state, long lastEntryMs, long nowMs) {
        this.clock = clock;
        this.history = state.table().getOrDefault(KEY, ClockHistory.STEADY);
        long beforeMs = history.clockMs(lastEntryMs);
        if (lastEntryMs > 0 && (clock.readClockMs() - beforeMs > ClockHistory.ADJUSTMENT_MS_MAX || isOff(nowMs))) {
            add(new ClockHistory.Step(lastEntryMs, beforeMs, nowMs, clock.readClockMs(), true));
        }
        remember(nowMs);
    }

    ClockHistory history() {
        return history;
    }

    /** Call after each {@link ShardClock#advance}, with its result. */
    void observe(long nowMs) {
        long expectedMs = lastClockMs + TimeUnit.NANOSECONDS.toMillis(clock.readNanos() - lastNanos);
        if (Math.abs(clock.readClockMs() - expectedMs) > TOLERANCE_MS || isOff(nowMs)) {
            // A pause between the readings of the two clocks looks like a step. A real one is seen again next time.
            if (clock.hasPausedSinceRead(TOLERANCE_MS / 4)) {
                return;
            }
            add(new ClockHistory.Step(lastLogMs, expectedMs, nowMs, clock.readClockMs(), false));
        }
        remember(nowMs);
    }

    private boolean isOff(long nowMs) {
        return Math.abs(history.clockMs(nowMs) - clock.readClockMs()) > TOLERANCE_MS;
    }

    private void add(ClockHistory.Step step) {
        history = history.with(step);
        isChanged = true;
    }

    private void remember(long nowMs) {
        lastLogMs = nowMs;
        lastClockMs = clock.readClockMs();
        lastNanos = clock.readNanos();
    }

    /** Returns whether there are steps to store. They matter only once the log gets another entry. */
    boolean isChanged() {
        return isChanged;
    }

    void persist(Decision decision) {
        if (decision.hasSpace(Decision.RECORDS_BYTES)) {
            decision.put(KEY, history);
            isChanged = false;
        }
    }
}
