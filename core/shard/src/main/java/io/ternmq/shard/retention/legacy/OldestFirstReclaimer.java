package io.ternmq.shard.retention.legacy;

import io.ternmq.log.CommitLog;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.retention.Expiry;
import io.ternmq.shard.retention.PrefixTrim;
import io.ternmq.shard.retention.SpaceReclaimer;
import io.ternmq.shard.retention.TrimByAge;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Frees only the oldest segments. With retention per topic, {@link LogPace} decides when their live messages are copied.
 * A message in a delay level keeps the log from its segment on, for at most two hours.
 */
public final class OldestFirstReclaimer implements SpaceReclaimer {
    /** The pause between the steps that copy whole topics. */
    private static final long COPY_PAUSE_MS = 2;

    /** The most that one step copies to keep up with clients. */
    private static final long STEP_BYTES_MAX = 4 << 20;

    private final CommitLog log;
    private final LogPace pace;
    private final TrimByAge byAge;
    private final PrefixTrim trim;
    private final Expiry expiry;
    private final Compaction compaction;
    private final LongConsumer onPaused;
    private boolean isPerTopic;
    private boolean isPaused;
    private long stepEnd;

    /** @param onPaused told how much of the log pending timers keep, once each time that begins */
    public OldestFirstReclaimer(
            CommitLog log,
            LogPace pace,
            TrimByAge byAge,
            PrefixTrim trim,
            Expiry expiry,
            Compaction compaction,
            LongConsumer onPaused) {
        this.log = log;
        this.pace = pace;
        this.byAge = byAge;
        this.trim = trim;
        this.expiry = expiry;
        this.compaction = compaction;
        this.onPaused = onPaused;
    }

    @Override
    public long step(long nowMs, Consumer<Command> executor) {
        return nowMs + (isPerTopic ? stepOfLap(nowMs, executor) : stepByAge(nowMs, executor));
    }

    private long stepByAge(long nowMs, Consumer<Command> executor) {
        TrimByAge.Obstacle obstacle = trim.isBusy() ? TrimByAge.Obstacle.NONE : byAge.plan(trim, nowMs);
        if (obstacle == TrimByAge.Obstacle.OPEN_TRANSACTION || obstacle == TrimByAge.Obstacle.HELD_MESSAGE) {
            expiry.activateNow(executor);
        } else if (obstacle == TrimByAge.Obstacle.TIMERS && !isPaused) {
            isPaused = true;
            onPaused.accept(byAge.timersBytes());
        }
        if (!trim.isBusy()) {
            return PrefixTrim.INTERVAL_MS;
        }
        isPaused = false;
        return trim.step(executor);
    }

    private long stepOfLap(long nowMs, Consumer<Command> executor) {
        if (!trim.isBusy()) {
            long position = pace.choose(nowMs, executor);
            if (position < 0) {
                return position == LogPace.PENDING ? PrefixTrim.PAUSE_MS : PrefixTrim.INTERVAL_MS;
            }
            trim.begin(position, () -> true);
            stepEnd = log.endPosition();
        }
        long before = log.endPosition();
        long pauseMs = trim.step(executor);
        if (!trim.isBusy()) {
            pace.trimmed(trim.copiedBytes(), nowMs);
            return pauseMs;
        }
        keepUp(before, executor);
        return pauseMs == PrefixTrim.PAUSE_MS && log.endPosition() > before ? COPY_PAUSE_MS : pauseMs;
    }

    /** On a disk that is short of space, copies twice as much as clients have written since the last step. */
    private void keepUp(long stepPosition, Consumer<Command> executor) {
        long wantedEnd = stepPosition + (pace.isUrgent() ? Math.min(STEP_BYTES_MAX, 2 * (stepPosition - stepEnd)) : 0);
        boolean hasMoved = log.endPosition() > stepPosition;
        while (hasMoved && log.endPosition() < wantedEnd) {
            hasMoved = trim.moveMore(executor);
        }
        stepEnd = log.endPosition();
    }

    @Override
    public boolean isBusy() {
        return trim.isBusy();
    }

    @Override
    public void restart(boolean isNowPerTopic) {
        isPerTopic = isNowPerTopic;
        trim.cancel();
        compaction.cancel();
        pace.reset();
    }

    @Override
    public void onRemoval(Decision decision, String topic) {
        pace.onRemoval(topic);
    }

    @Override
    public long deadBytes() {
        return pace.deadBytes();
    }
}
