package io.ternmq.shard.upgrade;

import io.ternmq.log.CommitLog;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.ClusterId;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.TopicDeletion;
import io.ternmq.shard.legacy.CompactionLags;
import io.ternmq.shard.record.FeatureLevelRaised;
import io.ternmq.shard.state.ErasureState;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Raises a shard's feature level, and then runs the {@link Conversion}s in their order. The level is one record, so a
 * crash leaves a shard either migrated or unchanged. Shard thread only.
 */
public final class Upgrade {
    /** Small, because a full disk can be freed only after the migration. */
    private static final long RAISE_BYTES = 1_024;

    private final Queue<Conversion> unfinished;
    private long dueMs;

    public Upgrade(List<Conversion> conversions) {
        this.unfinished = new ArrayDeque<>(conversions);
    }

    /** Writes the first records of a new log, at least at the oldest level that is served. */
    public static void create(Decision decision, FeatureLevel level, long logId) {
        raise(decision, level.isAtLeast(FeatureLevel.OLDEST_SERVED) ? level : FeatureLevel.OLDEST_SERVED);
        decision.put(ClusterId.KEY, ClusterId.of(logId, decision.nowMs()));
    }

    /** Returns whether the shard must raise its level before it serves. */
    public static boolean needsMigration(ShardState state) {
        return !state.featureLevel().isAtLeast(FeatureLevel.OLDEST_SERVED);
    }

    /** @throws LogOpenException if the shard needs a migration, and even the disk's reserve has no room for it */
    public static void requireSpaceToMigrate(ShardState state, CommitLog log) {
        if (!needsMigration(state) || log.endPosition() == 0 || log.readOnlyReason() != null) {
            return;
        }
        long bytes = RAISE_BYTES + (state.featureLevel().has(Feature.LOG_CLEANER) ? 0 : CompactionLags.bytes(state));
        if (!log.hasSpace(bytes, true)) {
            throw new LogOpenException(log.storageName() + ": too full to migrate the data from feature level "
                    + state.featureLevel().number() + ". Nothing was changed. Free " + log.bytesToFit(bytes)
                    + " bytes, and start again");
        }
    }

    /** Returns what an operator has to know about a migration from this level. */
    public static String notice(FeatureLevel from) {
        return "migrating the data from feature level " + from.number() + " to " + FeatureLevel.OLDEST_SERVED.number()
                + ". There is no way back: versions before 0.5 can no longer open it";
    }

    /** Raises the level for later commands, and returns whether it was lower. Every replica must support the level. */
    public static boolean raise(Decision decision, FeatureLevel level) {
        FeatureLevel before = decision.state().featureLevel();
        if (before.isAtLeast(level)) {
            return false;
        }
        if (level.has(Feature.LOG_CLEANER) && !before.has(Feature.LOG_CLEANER)) {
            CompactionLags.preserve(decision);
        }
        decision.append(new FeatureLevelRaised(level));
        if (level.has(Feature.FREED_RANGES)
                && !before.has(Feature.FREED_RANGES)
                && decision.state().table().contains(TopicDeletion.RETENTION_UNTIL)) {
            inheritErasure(decision);
        }
        return true;
    }

    /** A lower level stores neither its deletions nor its unfinished moves, so one pass looks for what they have left. */
    private static void inheritErasure(Decision decision) {
        ErasureState erasure = ErasureState.IDLE.withStaleCopies(decision.lastRecordPosition(), decision.nowMs());
        decision.put(ErasureState.KEY, erasure);
    }

    /** Submits the next step if one is due, and returns the number of commands. */
    public int decide(long nowMs, Consumer<Command> executor) {
        if (nowMs < nextMs()) {
            return 0;
        }
        dueMs = nowMs + Decision.RETRY_MS;
        executor.accept(new InternalCommand(this::step));
        return 1;
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    public long nextMs() {
        return unfinished.isEmpty() ? Long.MAX_VALUE : dueMs;
    }

    private void step(Decision decision) {
        if (decision.hasSpace(Decision.RECORDS_BYTES)) {
            if (unfinished.element().step(decision)) {
                unfinished.remove();
            }
            dueMs = 0;
        }
    }
}
