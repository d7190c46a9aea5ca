package io.ternmq.shard;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.log.CommitLog;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.SystemTopics;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.copy.DueDelivery;
import io.ternmq.shard.dedup.ProducerExpiry;
import io.ternmq.shard.dedup.ProducerSequences;
import io.ternmq.shard.dedup.RetriedSends;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.delivery.Deadlines;
import io.ternmq.shard.delivery.Waiters;
import io.ternmq.shard.lease.Leases;
import io.ternmq.shard.participant.AbortedSweep;
import io.ternmq.shard.retention.ExpiredCounts;
import io.ternmq.shard.retention.HeldTopics;
import io.ternmq.shard.retention.PeerGroups;
import io.ternmq.shard.retention.ResolvedLetters;
import io.ternmq.shard.state.FirstReads;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.PendingSubscriptions;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.tail.QueueWatch;
import io.ternmq.shard.timer.TimedDelivery;
import io.ternmq.shard.transaction.Transactions;
import io.ternmq.shard.upgrade.Conversion;
import io.ternmq.shard.upgrade.TopicConversion;
import io.ternmq.shard.upgrade.Upgrade;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The shard's main loop: poll commands, execute them, write, fsync, publish, respond. Shard thread only, except
 * {@link #stats}, {@link #timeMs}, {@link #timeAtMs}, {@link #timeAheadMs} and {@link #claims}.
 */
final class ShardLoop {
    /** The maximum number of commands per batch, which bounds the latency of the batch's first command. */
    private static final int BATCH_COUNT_MAX = 1_024;
    /** A batch takes no more commands once it has reached this size. */
    private static final long BATCH_BYTES_MAX = 4L * 1024 * 1024;
    /**
     * The size limit of a replicated batch, which is kept to one Raft entry. The batch's producers can then send again
     * while the next batch is being replicated.
     */
    private static final long REPLICATED_BATCH_BYTES_MAX = 1_536 * 1024;

    /** The longest fsync for which group commit yields instead of sleeping; SSDs take a fraction of it. */
    private static final long FAST_FSYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * How often per commit duration a batch polls the mailbox while it waits for more producers. Applies only to slow
     * commits, where spinning would occupy a core.
     */
    private static final int GROUP_COMMIT_POLLS = 20;

    private static final long GROUP_COMMIT_PAUSE_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(500);

    /** The most by which a batch's timestamp may precede the arrival of a command. A restore point relies on it. */
    private static final long BACKDATING_MS_MAX = 100;

    private final boolean syncFlush;
    private final boolean earlyAck;
    private final FeatureLevel initialLevel;
    private final ShardLog opened;
    private final CommitLog log;
    private final BatchCommitter committer;
    private final ShardState state;
    private final Mailbox mailbox;
    private final Catalog catalog;
    private final ShardClock clock;
    private final ShardListener listener;
    private final QueueClaims claims;
    private final PendingProgress progress;
    private final Waiters waiters;
    private final DelayedDelivery delayed;
    private final Transactions transactions;
    private final TimedDelivery timed;
    private final Leases leases;
    private final PartitionEpochs epochs;
    private final RetentionTask retentionTask;
    private final Housekeeping housekeeping;
    private final ClockSkewMonitor clockSkewMonitor;
    private final ClockJumps clockJumps;
    private final ClockRecorder clockRecorder;
    private final Batch batch;
    private final DiscardCounts discards = new DiscardCounts();

    /** Adds a command to the batch. */
    private final Consumer<Command> executor;

    private final ShardMemory memory;
    private final List<QueueWatch> watches = new CopyOnWriteArrayList<>();
    private final GroupCommit groupCommit;
    private final ProducerSequences producerSequences;
    private final @Nullable RetriedSends retriedSends;
    private long nowMs;

    /** The current batch could not be written because the disk is full. */
    private boolean unwritten;

    private long retryWriteMs;

    /** The current batch must be fsynced, whatever the flush mode. */
    private boolean needsFsync;

    /** Number of commands in this iteration that carry messages. */
    private int writers;
    /** Number of queued commands that are known to have arrived in time for this batch's timestamp. */
    private int timelyCount;

    private long iterationCount;
    private volatile long iterationInProgress;
    private volatile @Nullable String stoppedReason;

    ShardLoop(
            ShardSettings settings,
            ShardLog opened,
            BatchCommitter committer,
            Mailbox mailbox,
            Catalog catalog,
            EpochClock clock,
            NanoClock nanoClock,
            ShardListener listener) {
        this.syncFlush = settings.flush() == Flush.SYNC;
        this.earlyAck = opened.isEarlyAck();
        this.initialLevel = settings.initialLevel();
        this.opened = opened;
        opened.setStateCurrent(false);
        this.log = opened.log();
        this.state = opened.state();
        this.committer = committer;
        this.retriedSends = opened.retriedSends();
        this.producerSequences = new ProducerSequences();
        this.mailbox = mailbox;
        this.catalog = catalog;
        this.clock = new ShardClock(clock, nanoClock, log.lastTimeMs());
        this.clockSkewMonitor = new ClockSkewMonitor(this.clock, listener);
        this.groupCommit = new GroupCommit(nanoClock, opened.isReplicated());
        this.listener = listener;
        this.nowMs = this.clock.advance();
        this.clockRecorder = new ClockRecorder(this.clock, state, log.lastTimeMs(), nowMs);
        this.claims = new QueueClaims(settings.queueLockMs());
        this.progress = new PendingProgress(state.progress(), claims);
        Limits limits = opened.memory().limits();
        this.waiters = new Waiters(opened.memory());
        DueDelivery due = new DueDelivery(listener::delayedMessageDropped, listener::delayedMessageUndelivered);
        this.delayed = new DelayedDelivery(log, state, due);
        this.timed = new TimedDelivery(log, state, due);
        this.transactions = new Transactions(settings.transactions(), log, state, listener::halfMessageLost, nowMs);
        limits.get(LimitKind.PENDING_TRANSACTIONS)
                .measure(() -> new Limit.Use(state.halfMessages().count(), transactions.undecidedMax()));
        state.settings().reportTo(limits);
        this.leases = new Leases(
                log, state, progress, claims, settings.openMessagesMax(), retriedSends != null, limits, discards);
        log.setRetention(settings.log().retention());
        this.clockJumps = new ClockJumps(
                () -> log.retention().ageMs(),
                state.topics()::shortestRetentionMs,
                state.table().get(ClockJumps.KEY));
        Compaction compaction = new Compaction(log, state);
        log.addBackgroundWork(compaction::scan);

        this.retentionTask = new RetentionTask(
                settings.log(),
                log,
                state,
                progress,
                clockJumps,
                delayed,
                timed,
                compaction,
                transactions::relocatorFrom,
                listener,
                opened.memory().budget()::shardCount,
                nowMs);
        this.housekeeping = new Housekeeping(
                settings,
                log,
                new ProducerExpiry(state, opened.memory()),
                progress,
                leases,
                retentionTask,
                new DeletionSweep(log, state, timed, transactions),
                new AbortedSweep(log, state, retentionTask::admitsSweep),
                new Upgrade(conversions()));
        this.memory = new ShardMemory(opened, progress, claims, waiters, leases);
        this.epochs =
                new PartitionEpochs(log, state, clock, !syncFlush && !opened.isReplicated() && log.isPersistent());
        this.batch = new Batch(
                discards,
                retentionTask.backlogs(),
                log,
                state,
                progress,
                waiters,
                delayed,
                timed,
                leases,
                epochs,
                memory,
                listener::commandFailed);
        this.executor = batch::add;
    }

    private static List<Conversion> conversions() {
        return List.of(new TopicConversion());
    }

    /** Migrates older data, creates the system topics and publishes the state. Call before the first iteration. */
    void begin() {
        state.markAllChanged();
        batch.clear(nowMs);
        if (isReadOnly()) {
            commit();
        } else {
            if (log.endPosition() == 0) {
                batch.add(new InternalCommand(decision -> Upgrade.create(decision, initialLevel, log.logId())));
            } else if (Upgrade.needsMigration(state)) {
                listener.migrating(Upgrade.notice(state.featureLevel()));
                batch.add(new InternalCommand(decision -> Upgrade.raise(decision, FeatureLevel.OLDEST_SERVED)));
            }
            retentionTask.begin(executor);
            beginEpochs();
            batch.add(new InternalCommand(decision -> SystemTopics.configs().forEach(decision::ensureTopic)));
            recordClockJump();
            commit();
            delayed.begin();
            timed.begin();
            evictExcessLeases();
            leases.begin(nowMs);
            memory.update();
        }
    }

    /** Runs a command before the first iteration, unless the disk is full. A failed write stops the shard. */
    void commitNow(InternalCommand command) {
        if (unwritten) {
            return;
        }
        try {
            batch.clear(nowMs);
            batch.add(command);
            commit();
        } catch (RuntimeException e) {
            stop(e);
        }
    }

    private void evictExcessLeases() {
        boolean hasEvicted = false;
        while (!unwritten && leases.evictExcess(hasEvicted, executor)) {
            hasEvicted = true;
            commit();
            batch.clear(nowMs);
        }
    }

    /**
     * Runs one iteration.
     *
     * @return the amount of work done; if 0, the caller may sleep for {@link #idleNanos}
     */
    int doWork() {
        if (stoppedReason != null) {
            return rejectAll(ErrorCode.STOPPED, stoppedReason);
        }
        iterationInProgress = ++iterationCount;
        try {
            return unwritten ? workOnFullDisk() : iterate();
        } catch (Throwable e) { // top-level handler: after any failure, nothing more may be written
            stop(e);
            return 1;
        } finally {
            iterationInProgress = 0;
        }
    }

    /** Returns the maximum time to sleep after an idle iteration. */
    long idleNanos() {
        return TimeUnit.MILLISECONDS.toNanos(Math.max(1, Math.min(nextTaskMs(), waiters.nextMs(nowMs)) - nowMs));
    }

    /** Returns when the next timed task is due, in epoch milliseconds. */
    private long nextTaskMs() {
        if (unwritten) {
            return retryWriteMs;
        }
        if (batch.isFenced()) {
            return nowMs + Deadlines.TICK_MS; // the other tasks stay due for ever
        }
        long nextMs = Math.min(housekeeping.nextMs(), Math.min(delayed.nextDueMs(), timed.nextDueMs()));
        return Math.min(nextMs, Math.min(transactions.nextDueMs(), leases.nextMs(nowMs)));
    }

    /**
     * Completes pending commands, writes pending offsets, fsyncs and writes a checkpoint, so that the next startup is
     * fast.
     */
    void finish() {
        while (mailbox.count() > 0 || (batch.hasMore() && !unwritten)) {
            doWork();
        }
        if (unwritten) {
            retryWriteMs = nowMs;
            doWork();
        }
        if (unwritten) {
            stop(new IllegalStateException("disk full at shutdown, the last batch could not be written"));
        }
        waiters.wakeAll();
        waiters.drainReady(Command::complete);
        rejectWaiting("shard: closing");
        listener.batchCompleted();
        if (stoppedReason == null && !isReadOnly() && log.isPersistent()) {
            try {
                writeLast();
            } catch (Throwable e) { // as in the main loop, the next startup recovers from the incomplete write
                stop(e);
            }
        }
    }

    /** Rejects commands submitted after {@link #finish}. */
    void rejectRemaining() {
        var _ = rejectAll(ErrorCode.STOPPED, "shard: closed");
    }

    private void writeLast() {
        long lastWrittenMs = log.lastTimeMs();
        batch.clear(nowMs);
        leases.end();
        epochs.end(executor);
        housekeeping.flushProgress(executor);
        clockJumps.onShutdown(nowMs, lastWrittenMs);
        if (clockJumps.isChanged()) {
            batch.add(new InternalCommand(clockJumps::persist));
        }
        commit();
        log.fsync();
        log.checkpointNow(nowMs);
    }

    /** Thread-safe. */
    void watch(QueueWatch watch) {
        watches.add(watch);
    }

    /** Thread-safe. */
    Map<ExpiredCounts.Pair, Long> expired() {
        return retentionTask.expired();
    }

    /** Thread-safe. */
    DiscardCounts discards() {
        return discards;
    }

    /** Thread-safe. */
    void chargeTo(Quotas quotas) {
        batch.charges().chargeTo(quotas);
    }

    long deadBytes() {
        return retentionTask.deadBytes();
    }

    List<OverdueBacklog> overdue() {
        return retentionTask.backlogs().list();
    }

    PendingSubscriptions pendingSubscriptions() {
        return progress.subscriptions();
    }

    FirstReads firstReads() {
        return progress.firstReads();
    }

    void setResolvedLetters(ResolvedLetters letters) {
        retentionTask.setResolvedLetters(letters);
    }

    void setHolds(LongFunction<HeldTopics> holds) {
        retentionTask.setHolds(holds);
    }

    void setAuditRetention(TopicRetention retention) {
        retentionTask.setAuditRetention(retention);
    }

    void setPeerGroups(PeerGroups peers) {
        retentionTask.setPeerGroups(peers);
    }

    /** Thread-safe. */
    boolean isReplicated() {
        return opened.isReplicated();
    }

    /** Thread-safe. */
    FeatureLevel featureLevel() {
        return state.featureLevel();
    }

    ProducerSequences producerSequences() {
        return producerSequences;
    }

    Leases leases() {
        return leases;
    }

    QueueClaims claims() {
        return claims;
    }

    @Nullable
    RetriedSends retriedSends() {
        return retriedSends;
    }

    Transactions transactions() {
        return transactions;
    }

    /** Thread-safe. */
    long timeMs() {
        return clock.timeMs();
    }

    /** Converts a wall-clock time to shard time. Thread-safe. */
    long timeAtMs(long wallClockMs) {
        return clock.timeAtMs(wallClockMs);
    }

    /** Returns how far shard time is ahead of the wall clock. Thread-safe. */
    long timeAheadMs() {
        return clock.aheadMs();
    }

    /** Thread-safe. */
    ClockHistory clockHistory() {
        return clockRecorder.history();
    }

    ShardStats stats() {
        return new ShardStats(
                batch.appendedMessages(),
                log.committedPosition(),
                log.startPosition(),
                log.sizeBytes(),
                log.corruptionCount(),
                waiters.count(),
                mailbox.count(),
                iterationInProgress,
                stoppedReason);
    }

    private int iterate() {
        timelyCount = mailbox.count();
        nowMs = clock.advance();
        clockRecorder.observe(nowMs);
        clockSkewMonitor.check(nowMs);
        batch.clear(nowMs);
        writers = 0;
        if (retentionTask.needsWholeRound() && !batch.isFenced()) {
            retentionTask.reclaim(nowMs, batch::add);
            commit();
            return 1 + housekeeping.work(nowMs);
        }
        memory.releaseExpired(nowMs);
        int done = batch.resumeYielded() + memory.purgeAbandoned(nowMs);
        if (!isReadOnly()) {
            done += recordClockJump() + beginEpochs();
            done += leases.serve(nowMs, executor);
        }
        done += pollCommands();
        if (syncFlush) {
            done += awaitGroupCommit();
        }
        if (!isReadOnly()) {
            done += delayed.deliver(nowMs, executor);
            done += transactions.check(nowMs, executor);
            done += timed.deliver(nowMs, executor);
            done += housekeeping.decide(nowMs, executor);
        }
        done += waiters.expire(nowMs);
        memory.update();
        if (done > 0) {
            commit();
        }
        return done + housekeeping.work(nowMs);
    }

    /**
     * Runs an iteration while a full disk keeps the batch from being written. This happens if another process uses up
     * space that was reported as free. No command may build on the unwritten batch, so all commands are rejected until
     * space is available. Reads still work.
     */
    private int workOnFullDisk() {
        nowMs = clock.advance();
        int count = rejectAll(ErrorCode.DISK_FULL, log.storageName() + ": full; free some space for the pending batch");
        count += waiters.expire(nowMs);
        waiters.drainReady(Command::complete);
        if (nowMs >= retryWriteMs) {
            commit();
            count++;
        }
        return count;
    }

    /** Returns 1 if a change of the epochs is being recorded, otherwise 0. */
    private int beginEpochs() {
        boolean isChanged = epochs.begin(executor);
        needsFsync |= isChanged && !syncFlush && !opened.isReplicated();
        return isChanged ? 1 : 0;
    }

    /** Returns 1 if a clock jump is being recorded, otherwise 0. */
    private int recordClockJump() {

        clockJumps.keepOldGaps(state.topics().hasOwnRetention());
        long gapMs = clockJumps.add(nowMs, clock.drainDowntimeMs(), clock.drainJumpMs());
        if (gapMs > 0) {
            listener.clockJumped(gapMs);
        }
        if (!clockJumps.isChanged() || !log.hasSpace(Decision.RECORDS_BYTES, true)) {
            return 0; // on a full disk, the jump is recorded once space is available
        }
        batch.add(new InternalCommand(clockJumps::persist));
        return 1;
    }

    private boolean isReadOnly() {
        return log.readOnlyReason() != null || batch.isFenced();
    }

    private boolean hasRoom() {
        return (opened.isReplicated() && batch.hasRecords())
                ? log.endPosition() - log.committedPosition() < REPLICATED_BATCH_BYTES_MAX
                : batch.bytes() < BATCH_BYTES_MAX;
    }

    private int pollCommands() {
        int count = 0;
        while (count < BATCH_COUNT_MAX && hasRoom() && hasTimelyCommand()) {
            Command command = mailbox.poll();
            if (command == null) {
                break;
            }
            timelyCount--;
            if (command instanceof SiteFence) {
                prepareFence();
            }
            batch.add(command);
            count++;
            if (command.heldBytes() > 0) {
                writers++;
            }
        }
        return count;
    }

    /** Writes what a shutdown would, so that the next site repeats no delivery and starts no epoch. */
    private void prepareFence() {
        if (!isReadOnly() && log.hasSpace(Decision.RECORDS_BYTES, true)) {
            leases.end();
            epochs.end(executor);
            housekeeping.flushProgress(executor);
            rejectWaiting(SiteFence.REJECTION);
            needsFsync |= !syncFlush && !opened.isReplicated();
        }
    }

    private boolean hasTimelyCommand() {
        if (timelyCount == 0) {
            int queuedCount = mailbox.count();
            timelyCount = queuedCount == 0 || clock.hasPausedSinceRead(BACKDATING_MS_MAX) ? 0 : queuedCount;
        }
        return timelyCount > 0;
    }

    /** Keeps polling commands while group commit delays the fsync. */
    private int awaitGroupCommit() {
        int count = 0;
        while (hasRoom() && groupCommit.isWorthWaiting(writers)) {
            int polled = pollCommands();
            if (polled == 0) {
                pause();
            }
            count += polled;
        }
        return count;
    }

    @SuppressWarnings("ThreadPriorityCheck") // yields the CPU to the producers that the batch is waiting for
    private void pause() {
        if (groupCommit.lastNanos() > FAST_FSYNC_NANOS) {
            LockSupport.parkNanos(Math.min(groupCommit.lastNanos() / GROUP_COMMIT_POLLS, GROUP_COMMIT_PAUSE_NANOS_MAX));
        } else {
            Thread.yield();
        }
    }

    private void commit() {
        if (batch.hasRecords()) {
            if (clockRecorder.isChanged() && !unwritten) {
                batch.add(new InternalCommand(clockRecorder::persist));
            }
            if (earlyAck && !unwritten) {
                batch.drainSends(this::respond);
                listener.batchCompleted();
            }
            groupCommit.begin();
            opened.setStateCurrent(true);
            unwritten = !committer.commit(log);
            opened.setStateCurrent(false);
            groupCommit.end();
            if (unwritten) {
                retryWriteMs = nowMs + Decision.RETRY_MS;
                return;
            }
            if (needsFsync) {
                needsFsync = false;
                log.fsync();
            }
            log.publish(log.endPosition());
            batch.charges().onCommitted();
            if (retriedSends != null) {
                retriedSends.committed(groupCommit.lastNanos());
            }
        } else {
            committer.confirm(log);
        }
        state.publish(catalog, log.committedPosition());
        notifyWatches();
        int arrived = mailbox.count();
        respond();
        if (syncFlush) {
            groupCommit.onAcknowledged(writers, arrived);
        }
        committer.afterResponses(log);
    }

    private void notifyWatches() {
        IntArrayList queueNos = batch.appendedQueues();
        if (!queueNos.isEmpty() && !watches.isEmpty()) {
            boolean hasClosed = false;
            for (QueueWatch watch : watches) {
                if (watch.isClosed()) {
                    hasClosed = true;
                } else {
                    watch.committed(queueNos, log.committedPosition());
                }
            }
            if (hasClosed) {
                watches.removeIf(QueueWatch::isClosed);
            }
        }
        queueNos.clear();
    }

    private void respond() {
        for (Command command = batch.pollCompleted(); command != null; command = batch.pollCompleted()) {
            respond(command);
        }
        waiters.drainReady(Command::complete);
        listener.batchCompleted();
    }

    private void respond(Command command) {
        mailbox.release(command);
        command.complete();
    }

    private void stop(Throwable cause) {
        String reason = "shard: stopped: " + cause;
        stoppedReason = reason;
        listener.shardStopped(cause);
        batch.abort(reason);
        waiters.wakeAll();
        respond();
        rejectWaiting(reason);
        var _ = rejectAll(ErrorCode.STOPPED, reason);
    }

    private void rejectWaiting(String reason) {
        for (Command command : leases.drainWaiting()) {
            command.reject(ErrorCode.STOPPED, reason);
            command.complete();
        }
    }

    private int rejectAll(ErrorCode errorCode, String reason) {
        int count = 0;
        for (Command command = mailbox.poll(); command != null; command = mailbox.poll()) {
            command.reject(errorCode, reason);
            mailbox.release(command);
            command.complete();
            count++;
        }
        listener.batchCompleted();
        return count;
    }
}
