package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.compaction.LogCleaner;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.record.LogTrimmed;
import io.ternmq.shard.retention.CheckpointPrompt;
import io.ternmq.shard.retention.DiskPressure;
import io.ternmq.shard.retention.ExpiredCounts;
import io.ternmq.shard.retention.Expiry;
import io.ternmq.shard.retention.HeldTopics;
import io.ternmq.shard.retention.LapErasure;
import io.ternmq.shard.retention.LogPace;
import io.ternmq.shard.retention.PeerGroups;
import io.ternmq.shard.retention.SegmentCleaner;
import io.ternmq.shard.state.RetentionHold;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * Enforces retention without losing data that is still needed. Normally it advances the start of the log.
 *
 * <p>Messages waiting in a delay level keep their part of the log from being deleted until they are delivered, which
 * takes at most two hours. Timers, pending half messages and the latest message per key of compacted topics are first
 * copied to the end of the log, in small steps. Old data is deleted only after all copies are durable.
 *
 * <p>An open transaction that would hold back the log activates retention per topic, which moves its messages. From
 * {@link Feature#FREED_RANGES} on, so does anything else.
 *
 * <p>With retention per topic, {@link Expiry} deletes messages, and {@link SegmentCleaner} frees segments. Shard thread
 * only.
 */
final class RetentionTask {
    private static final long INTERVAL_MS = 10_000;
    /** Pause between steps, and while waiting for the copies to become durable. */
    private static final long PAUSE_MS = 10;
    /** Pause between the steps that copy whole topics. */
    private static final long COPY_PAUSE_MS = 2;

    /**
     * The free space required to write the record that trims the log. It is small because trimming is what frees space.
     * Other writes are rejected earlier, so this space stays available.
     */
    private static final long RECORD_BYTES = 1_024;

    /** The most that one step copies to keep up with clients. */
    private static final long STEP_BYTES_MAX = 4 << 20;

    /** How often the holds are looked up while they are unknown. */
    private static final long HOLDS_POLL_MS = 100;

    private static final long NONE = -1;

    private final CommitLog log;
    private final ShardState state;
    private final ClockJumps clockJumps;
    private final DelayedDelivery delayed;
    private final TimedDelivery timed;
    private final Compaction compaction;
    private final List<Relocator> relocators;
    private final ShardListener listener;
    private final ExpiredCounts expired;
    private final Expiry expiry;
    private final LogPace pace;
    private final SegmentCleaner segments;
    private final DiskPressure pressure;
    private final LogCleaner cleaner;
    private final CheckpointPrompt prompt;
    private boolean isPerTopic;
    private long plannedVersion;
    private LogSettings.RetentionPolicy plannedPolicy;
    private int commandCount;
    private long copiedBytes;
    private long stepEnd;
    private boolean paused;
    private boolean failed;
    private long reportedPosition = NONE;
    private long nextMs;
    /** While the holds are unknown, when to look again; otherwise 0. */
    private long holdsPollMs;

    private long target = NONE;
    /**
     * The log's end position, recorded once all pending data before {@code target} has been delivered or copied.
     * {@link #NONE} until then.
     */
    private long clearedPosition = NONE;

    RetentionTask(
            LogSettings settings,
            CommitLog log,
            ShardState state,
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
        this.clockJumps = clockJumps;
        this.delayed = delayed;
        this.timed = timed;
        this.compaction = compaction;
        this.relocators = List.of(timed, halfMessagesFrom.apply(0), compaction);
        this.listener = listener;
        this.expired = new ExpiredCounts(log.queues());
        this.expiry = new Expiry(log, state, settings.segmentBytes(), clockJumps::agesAt, expired, compaction);
        this.pressure = new DiskPressure(log, settings, shardCount, nowMs);
        var erasure = new LapErasure(log, state);
        this.pace = new LogPace(log, state, settings, pressure, erasure, expiry, compaction, delayed, timed);
        this.segments = new SegmentCleaner(log, state, settings, pressure, expiry, compaction, halfMessagesFrom);
        this.cleaner = new LogCleaner(log, state, clockJumps::agesAt, (decision, topic, queueId) -> {
            expiry.recount(topic, queueId);
            if (freesRanges()) {
                segments.onRemoval(decision, topic);
            } else {
                erasure.onRemoval(topic);
            }
        });
        this.prompt = new CheckpointPrompt(log);
        log.addBackgroundWork(segments::work);
        log.addBackgroundWork(expiry::survey);
        log.addBackgroundWork(cleaner::work);
        this.plannedPolicy = log.retention();
        this.nextMs = nowMs + INTERVAL_MS;
    }

    /** Thread-safe. */
    private boolean freesRanges() {
        return state.featureLevel().has(Feature.FREED_RANGES);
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
    void setHolds(LongFunction<HeldTopics> holds) {
        expiry.setHolds(holds);
    }

    /** Thread-safe. */
    Map<ExpiredCounts.Pair, Long> expired() {
        return expired.snapshot();
    }

    /** Thread-safe. */
    long deadBytes() {
        return freesRanges() ? segments.deadBytes() : pace.deadBytes();
    }

    /** See {@link Expiry#admitsSweep}. */
    boolean admitsSweep(int queueNo) {
        return expiry.admitsSweep(queueNo);
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    long nextMs() {
        return Math.max(holdsPollMs, Math.min(Math.min(nextMs, cleaner.nextMs()), expiry.nextMs()));
    }

    /** Returns whether the shard's next round must be {@link #decideWholeRound} and nothing else. */
    boolean needsWholeRound() {
        return segments.needsWholeRound();
    }

    void decideWholeRound(long nowMs, Consumer<Command> executor) {
        nextMs = segments.step(nowMs, executor);
        reportIfBlocked();
    }

    /** Submits commands for the steps that are due, and returns their count. */
    int decide(long nowMs, Consumer<Command> executor) {
        if (pressure.observe(nowMs) && isPerTopic) {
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
        if (target == NONE && !segments.isBusy() && RetentionHold.isActive(state, log, nowMs)) {
            nextMs = nowMs + INTERVAL_MS;
            expiry.postpone(nextMs);
            cleaner.postpone(nextMs);
            return 0;
        }
        commandCount = 0;
        Consumer<Command> counting = command -> {
            commandCount++;
            executor.accept(command);
        };
        expiry.updateHeld(nowMs);
        restartIfChanged();
        boolean isSurveyed = expiry.decide(nowMs, counting);
        restartIfChanged();
        if (target == NONE && isPerTopic && freesRanges()) {
            clean(isSurveyed, nowMs, counting);
        } else if (target == NONE && (isSurveyed || nowMs >= nextMs)) {
            choose(nowMs, counting);
        }
        int stepCount = target != NONE && nowMs >= nextMs ? advance(nowMs, counting) : 0;
        if (!expiry.isSurveying()) {
            cleaner.decide(nowMs, counting);
        } else {
            cleaner.postpone(expiry.nextMs());
        }
        prompt.runForIndex(nowMs, counting);
        return stepCount + commandCount;
    }

    private void clean(boolean isSurveyed, long nowMs, Consumer<Command> executor) {
        if (isSurveyed) {
            segments.onSurveyed();
        }
        if (nowMs >= nextMs || (isSurveyed && !segments.isBusy())) {
            nextMs = segments.step(nowMs, executor);
            reportIfBlocked();
        }
    }

    /**
     * Abandons a planned log trim if the retention settings have changed, because the trim might delete data that must
     * now be kept.
     */
    private void restartIfChanged() {
        boolean isActive = expiry.isActive();
        LogSettings.RetentionPolicy policy = log.retention();
        if (isActive != isPerTopic
                || !policy.equals(plannedPolicy)
                || (isActive && plannedVersion != state.topics().retentionVersion())) {
            isPerTopic = isActive;
            plannedPolicy = policy;
            plannedVersion = state.topics().retentionVersion();
            target = NONE;
            if (!isActive) {
                segments.stop();
            }
            if (!segments.isBusy()) { // it frees only what stored offsets have deleted, whatever the settings
                compaction.cancel();
            }
            pace.reset();
            expiry.surveyNow();
        }
    }

    private void choose(long nowMs, Consumer<Command> executor) {
        if (!isPerTopic) {
            nextMs = chooseTarget(nowMs, executor) ? nowMs : nowMs + INTERVAL_MS;
            return;
        }
        long position = pace.choose(nowMs, executor);
        if (position < 0) {
            nextMs = nowMs + (position == LogPace.PENDING ? PAUSE_MS : INTERVAL_MS);
        } else {
            nextMs = nowMs;
            target = position;
            clearedPosition = NONE;
            copiedBytes = 0;
            stepEnd = log.endPosition();
        }
    }

    private boolean chooseTarget(long nowMs, Consumer<Command> executor) {
        LongUnaryOperator ageMs = timeMs -> clockJumps.ageMs(timeMs, nowMs);
        long expiredEnd = log.retentionPosition(ageMs, delayed.firstWaitingPosition());
        long wanted = log.retentionPosition(
                ageMs, Math.min(expiredEnd, state.producerTransactions().heldPosition()));
        if (wanted <= log.startPosition()) {
            if ((freesRanges() ? log.retentionPosition(ageMs, Long.MAX_VALUE) : expiredEnd) > wanted) {
                activateExpiry(executor);
            }
            return false;
        }
        if (expiry.keepsAuditBefore(wanted)) {
            activateExpiry(executor);
            return false;
        }
        long position = compaction.scannedPosition(log.startPosition(), wanted);
        if (position <= log.startPosition()) {
            return false;
        }
        if (!timed.isWorthRelocating(log.startPosition(), position)) {
            if (freesRanges()) {
                activateExpiry(executor);
            } else if (!paused) {
                paused = true;
                listener.retentionPaused(position - log.startPosition());
            }
            return false;
        }
        paused = false;
        target = position;
        clearedPosition = NONE;
        return true;
    }

    private void activateExpiry(Consumer<Command> executor) {
        if (log.hasSpace(Decision.RECORDS_BYTES, true)) {
            executor.accept(new InternalCommand(Expiry::activate));
            expiry.surveyNow();
        }
    }

    private int advance(long nowMs, Consumer<Command> executor) {
        if (clearedPosition == NONE) {
            failed = false;
            long before = log.endPosition();
            for (Relocator relocator : relocators) {
                if (!relocator.relocate(target, command -> executeCopy(command, executor))) {
                    if (relocator.equals(compaction)) {
                        keepUp(before, executor);
                    }
                    reportIfBlocked();
                    nextMs = nowMs
                            + (failed
                                    ? Decision.RETRY_MS
                                    : isPerTopic && log.endPosition() > before ? COPY_PAUSE_MS : PAUSE_MS);
                    return 1;
                }
            }
            clearedPosition = log.endPosition();
        }
        if (log.durablePosition() < clearedPosition) {
            nextMs = nowMs + PAUSE_MS;
            return 0;
        }
        if (!log.hasSpace(RECORD_BYTES, true)) {
            nextMs = nowMs + Decision.RETRY_MS;
            return 0;
        }
        long position = target;
        target = NONE;
        nextMs = nowMs + INTERVAL_MS;
        executor.accept(new InternalCommand(decision -> {
            if (!isPerTopic) {
                expired.beforeTrim(position, decision);
            }
            decision.append(new LogTrimmed(position));
        }));
        if (isPerTopic) {
            pace.trimmed(copiedBytes, nowMs);
        }
        return 1;
    }

    /** On a disk that is short of space, copies twice as much as clients have written since the last step. */
    private void keepUp(long stepPosition, Consumer<Command> executor) {
        long wantedEnd = stepPosition + (pace.isUrgent() ? Math.min(STEP_BYTES_MAX, 2 * (stepPosition - stepEnd)) : 0);
        stepEnd = stepPosition;
        while (log.endPosition() > stepEnd && log.endPosition() < wantedEnd) {
            stepEnd = log.endPosition();
            boolean unused = compaction.relocate(target, command -> executeCopy(command, executor));
        }
        stepEnd = log.endPosition();
    }

    private void reportIfBlocked() {
        if (compaction.blockedPosition() != reportedPosition) {
            reportedPosition = compaction.blockedPosition();
            listener.retentionBlocked(reportedPosition);
        }
    }

    private void executeCopy(Command command, Consumer<Command> executor) {
        long before = log.endPosition();
        executor.accept(command);
        copiedBytes += log.endPosition() - before;
        pressure.onCopied(log.endPosition() - before);
        failed |= command.isRejected();
    }
}
