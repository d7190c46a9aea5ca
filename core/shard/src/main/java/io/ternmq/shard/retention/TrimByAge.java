package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * While {@link Expiry} is not active, all topics have the server's limits, so whole segments expire, oldest first, if
 * nobody is owed a message in them. That needs no counting, and little copying. Shard thread only.
 */
public final class TrimByAge {
    private final CommitLog log;
    private final ShardState state;
    private final LongFunction<LongUnaryOperator> agesAt;
    private final DelayedDelivery delayed;
    private final TimedDelivery timed;
    private final Compaction compaction;
    private final Expiry expiry;

    /** What keeps expired segments in the log. */
    public enum Obstacle {
        NONE,
        OPEN_TRANSACTION,
        DELAYED_MESSAGE,
        /** A message that a consumer may be owed, or an audit entry. */
        HELD_MESSAGE,
        /** Most of the expired part is pending timers, which would only be copied. */
        TIMERS
    }

    /** @param agesAt given the current time, returns a function that maps a store time to its age */
    public TrimByAge(
            CommitLog log,
            ShardState state,
            LongFunction<LongUnaryOperator> agesAt,
            DelayedDelivery delayed,
            TimedDelivery timed,
            Compaction compaction,
            Expiry expiry) {
        this.log = log;
        this.state = state;
        this.agesAt = agesAt;
        this.delayed = delayed;
        this.timed = timed;
        this.compaction = compaction;
        this.expiry = expiry;
    }

    /** Begins the trim if segments have expired and nothing keeps them. */
    public Obstacle plan(PrefixTrim trim, long nowMs) {
        // A trim waits for checkpoints, but an overdue backlog must be noticed before it fills a small disk.
        long expiredEnd =
                log.sealedPosition(1, Long.MAX_VALUE, nowMs - log.retention().ageMs());
        if (expiredEnd > log.startPosition() && expiry.keepsBefore(expiredEnd)) {
            return Obstacle.HELD_MESSAGE;
        }
        LongUnaryOperator ageMs = agesAt.apply(nowMs);
        long undelayed = log.retentionPosition(ageMs, delayed.firstWaitingPosition());
        long wanted = log.retentionPosition(
                ageMs, Math.min(undelayed, state.producerTransactions().heldPosition()));
        if (wanted <= log.startPosition()) {
            if (undelayed > wanted) {
                return Obstacle.OPEN_TRANSACTION;
            }
            return log.retentionPosition(ageMs, Long.MAX_VALUE) > wanted ? Obstacle.DELAYED_MESSAGE : Obstacle.NONE;
        }
        if (expiry.keepsBefore(wanted)) {
            return Obstacle.HELD_MESSAGE;
        }
        long position = compaction.scannedPosition(log.startPosition(), wanted);
        if (position <= log.startPosition()) {
            return Obstacle.NONE;
        }
        if (!timed.isWorthRelocating(log.startPosition(), position)) {
            return Obstacle.TIMERS;
        }
        trim.begin(position, () -> !expiry.keepsBefore(position));
        return Obstacle.NONE;
    }
}
