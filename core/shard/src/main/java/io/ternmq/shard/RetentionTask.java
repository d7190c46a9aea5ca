package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.compaction.LogCleaner;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.retention.CheckpointPrompt;
import io.ternmq.shard.retention.DiskPressure;
import io.ternmq.shard.retention.ExpiredCounts;
import io.ternmq.shard.retention.Expiry;
import io.ternmq.shard.retention.FullDiskRoll;
import io.ternmq.shard.retention.GroupHolds;
import io.ternmq.shard.retention.HeldTopics;
import io.ternmq.shard.retention.OverdueBacklogs;
import io.ternmq.shard.retention.PeerGroups;
import io.ternmq.shard.retention.PrefixTrim;
import io.ternmq.shard.retention.ResolvedLetters;
import io.ternmq.shard.retention.SegmentCleaner;
import io.ternmq.shard.retention.SegmentReclaimer;
import io.ternmq.shard.retention.TrimByAge;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.RetentionHold;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;

/**
 * Runs the steps that delete data, in their order: {@link Expiry} deletes messages, a {@link SegmentReclaimer} frees
 * segments, and {@link LogCleaner} compacts topics. Shard thread only.
 */
final class RetentionTask {
    private static final long INTERVAL_MS = 10_000;

    /** How often the holds are looked up while they are unknown. */
    private static final long HOLDS_POLL_MS = 100;

    private final CommitLog log;
    private final ShardState state;
    private final Compaction compaction;
    private final ShardListener listener;
    private final GroupHolds holds;
    private final OverdueBacklogs backlogs;
    private final ExpiredCounts expired;
    private final Expiry expiry;
    private final DiskPressure pressure;
    private final LogCleaner cleaner;
    private final CheckpointPrompt prompt;
    private final SegmentReclaimer reclaimer;
    private boolean isPerTopic;
    private long plannedVersion;
    private LogSettings.RetentionPolicy plannedPolicy;
    private int commandCount;
    private long reportedPosition = -1;
    private long nextMs;
    private long nextSweepMs;

    /** While the holds are unknown, when to look again; otherwise 0. */
    private long holdsPollMs;

    RetentionTask(
            LogSettings settings,
            CommitLog log,
            ShardState state,
            PendingProgress progress,
            ClockJumps clockJumps,
            DelayedDelivery delayed,
            TimedDelivery timed,
            Compaction compaction,
            LongFunction<Relocator> halfMessagesFrom,
            ShardListener listener,
            IntSupplier shardCount,
            long nowMs) {
        this.log = log;
        this.state = state;
        this.compaction = compaction;
        this.listener = listener;
        this.holds = new GroupHolds(log, state, progress);
        this.backlogs = new OverdueBacklogs(log, holds);
        this.expired = new ExpiredCounts(log.queues(), holds, listener::messagesExpired);
        this.expiry = new Expiry(
                log, state, settings.segmentBytes(), clockJumps::agesAt, holds, backlogs, expired, compaction);
        this.pressure = new DiskPressure(log, settings, shardCount, nowMs);
        var segments = new SegmentCleaner(log, state, settings, pressure, expiry, compaction, halfMessagesFrom);
        var byAge = new TrimByAge(log, state, clockJumps::agesAt, delayed, timed, compaction, expiry);
        var trim = new PrefixTrim(log, List.of(timed, halfMessagesFrom.apply(0)), compaction, pressure);
        this.reclaimer = new SegmentReclaimer(
                segments, new FullDiskRoll(log, settings.segmentBytes()), byAge, trim, expiry, compaction);
        this.cleaner = new LogCleaner(log, state, clockJumps::agesAt, (decision, topic, queueId) -> {
            expiry.recount(topic, queueId);
            reclaimer.onRemoval(decision, topic);
        });
        this.prompt = new CheckpointPrompt(log);
        log.addBackgroundWork(segments::work);
        log.addBackgroundWork(expiry::survey);
        log.addBackgroundWork(cleaner::work);
        this.plannedPolicy = log.retention();
        this.nextMs = nowMs + INTERVAL_MS;
    }

    /** Call before the first message is appended. */
    void begin(Consumer<Command> executor) {
        // As a follower, this node may have deleted old segments before it fsynced the messages copied out of them.
        log.settleMovesNow();
        expiry.repair(executor);
        cleaner.deleteStaleCheckpoints(executor);
    }

    /** Thread-safe. */
    void setPeerGroups(PeerGroups peers) {
        expiry.setPeers(peers);
    }

    void setAuditRetention(TopicRetention retention) {
        expiry.setAuditRetention(retention);
    }

    /** Thread-safe. */
    void setHolds(LongFunction<HeldTopics> ofSessions) {
        expiry.setSessionHolds(ofSessions);
    }

    /** Thread-safe. */
    void setResolvedLetters(ResolvedLetters letters) {
        expiry.setResolvedLetters(letters);
    }

    /** Thread-safe. */
    OverdueBacklogs backlogs() {
        return backlogs;
    }

    /** Thread-safe. */
    Map<ExpiredCounts.Pair, Long> expired() {
        return expired.snapshot();
    }

    /** Thread-safe. */
    long deadBytes() {
        return reclaimer.deadBytes();
    }

    /** See {@link Expiry#admitsSweep}. */
    boolean admitsSweep(int queueNo) {
        return expiry.admitsSweep(queueNo);
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    long nextMs() {
        return Math.max(holdsPollMs, Math.min(Math.min(nextMs, cleaner.nextMs()), expiry.nextMs()));
    }

    /** Returns whether the shard's next round must be {@link #reclaim} and nothing else. */
    boolean needsWholeRound() {
        return reclaimer.needsWholeRound();
    }

    /** Runs one step of freeing space. */
    void reclaim(long nowMs, Consumer<Command> executor) {
        nextMs = reclaimer.step(nowMs, executor);
        if (compaction.blockedPosition() != reportedPosition) {
            reportedPosition = compaction.blockedPosition();
            listener.retentionBlocked(reportedPosition);
        }
    }

    /** Submits commands for the steps that are due, and returns their count. */
    int decide(long nowMs, Consumer<Command> executor) {
        if (pressure.observe(nowMs) && (isPerTopic || expiry.isWatching())) {
            expiry.surveyNow();
        }
        if (nowMs < nextMs && nowMs < cleaner.nextMs() && !expiry.isDue(nowMs)) {
            return 0;
        }
        if (expiry.awaitsHolds(nowMs)) {
            holdsPollMs = nowMs + HOLDS_POLL_MS;
            return 0;
        }
        holdsPollMs = 0;
        commandCount = 0;
        Consumer<Command> counting = command -> {
            commandCount++;
            executor.accept(command);
        };
        expiry.updateHeld(nowMs);
        if (!reclaimer.isBusy() && RetentionHold.isActive(state, log, nowMs)) {
            nextMs = nowMs + INTERVAL_MS;
            cleaner.postpone(nextMs);
            if (!expiry.isWatching()) {
                expiry.surveyNow();
            }
            boolean _ = expiry.decide(nowMs, false, counting);
            return commandCount;
        }
        restartIfChanged();
        boolean isSurveyed = expiry.decide(nowMs, true, counting);
        restartIfChanged();
        if (isSurveyed) {
            reclaimer.onSurveyed();
        }
        if (nowMs >= nextMs || (isSurveyed && !reclaimer.isBusy())) {
            reclaim(nowMs, counting);
        }
        if (!expiry.isSurveying()) {
            cleaner.decide(nowMs, counting);
        } else {
            cleaner.postpone(expiry.nextMs());
        }
        prompt.runForIndex(nowMs, counting);
        sweepHolds(nowMs, counting);
        return commandCount;
    }

    private void sweepHolds(long nowMs, Consumer<Command> executor) {
        if (nowMs >= nextSweepMs && !reclaimer.isBusy()) {
            nextSweepMs = nowMs + INTERVAL_MS;
            holds.sweep(executor);
        }
    }

    private void restartIfChanged() {
        boolean isActive = expiry.isActive();
        LogSettings.RetentionPolicy policy = log.retention();
        if (isActive != isPerTopic
                || !policy.equals(plannedPolicy)
                || (isActive && plannedVersion != state.topics().retentionVersion())) {
            isPerTopic = isActive;
            plannedPolicy = policy;
            plannedVersion = state.topics().retentionVersion();
            reclaimer.restart(isActive);
            expiry.surveyNow();
        }
    }
}
