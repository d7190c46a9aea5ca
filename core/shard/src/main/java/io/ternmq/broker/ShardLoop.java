package io.ternmq.broker;

import io.ternmq.broker.ShardSettings.Flush;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.SystemTopics;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.claim.QueueClaims;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.InternalCommand;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.compaction.Compaction;
import io.ternmq.broker.copy.Carrier;
import io.ternmq.broker.copy.UndeliveredMessages;
import io.ternmq.broker.delay.DelayedDelivery;
import io.ternmq.broker.delivery.Deadlines;
import io.ternmq.broker.delivery.Waiters;
import io.ternmq.broker.lease.Leases;
import io.ternmq.broker.repeat.Repeats;
import io.ternmq.broker.state.PendingProgress;
import io.ternmq.broker.state.ShardState;
import io.ternmq.broker.tail.QueueWatch;
import io.ternmq.broker.timer.TimedDelivery;
import io.ternmq.broker.transaction.Transactions;
import io.ternmq.log.CommitLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The shard's main loop: poll commands, execute them, write, fsync, publish, respond. Shard thread only, except
 * {@link #figures}, {@link #timeMs}, {@link #timeAtMs}, {@link #timeAheadMs} and {@link #claims}.
 */
final class ShardLoop {
    /** Bounds the latency of the first command in a batch. */
    private static final int BATCH_COUNT_MAX = 1_024;
    /** A batch ends with the command that reaches this size. */
    private static final long BATCH_BYTES_MAX = 4L * 1024 * 1024;

    /** The longest fsync that an event loop may block on; SSDs take a fraction of it. */
    private static final long QUICK_FORCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Mailbox polling interval during group commit on a slow disk, where spinning would occupy a core. */
    private static final long GATHER_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private final boolean syncFlush;
    private final boolean answersSealed;
    private final ShardLog opened;
    private final CommitLog log;
    private final Replication replication;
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
    private final Housekeeping housekeeping;
    private final TimeWatch timeWatch;
    private final UnseenTime unseenTime;
    private final Batch batch;
    private final ShardMemory memory;
    private final List<QueueWatch> watches = new CopyOnWriteArrayList<>();
    private final GroupCommit groupCommit;
    private final @Nullable Repeats repeats;
    private long nowMs;

    /** The current batch could not be written because the disk is full. */
    private boolean unwritten;

    private long writeAgainMs;

    /** Number of commands in this iteration that carry messages. */
    private int writers;

    private volatile @Nullable String stoppedReason;

    ShardLoop(
            ShardSettings settings,
            ShardLog opened,
            Replication replication,
            Mailbox mailbox,
            Catalog catalog,
            EpochClock clock,
            NanoClock nanoClock,
            ShardListener listener) {
        this.syncFlush = settings.flush() == Flush.SYNC;
        this.answersSealed = opened.answersSealed();
        this.opened = opened;
        opened.settled(false);
        this.log = opened.log();
        this.state = opened.state();
        this.replication = replication;
        this.repeats = opened.repeats();
        this.mailbox = mailbox;
        this.catalog = catalog;
        this.clock = new ShardClock(clock, nanoClock, log.lastTimeMs());
        this.timeWatch = new TimeWatch(this.clock, listener);
        this.groupCommit = new GroupCommit(nanoClock);
        this.listener = listener;
        this.nowMs = this.clock.advance();
        this.claims = new QueueClaims(settings.queueLockMs());
        this.progress = new PendingProgress(state.progress(), claims);
        this.waiters = new Waiters();
        UndeliveredMessages undelivered = new UndeliveredMessages(listener::delayedMessageUndelivered);
        this.delayed = new DelayedDelivery(log, state, listener::delayedMessageDropped, undelivered);
        this.timed = new TimedDelivery(log, state, listener::delayedMessageDropped, undelivered);
        this.transactions = new Transactions(settings.transactions(), log, state, listener::halfMessageLost, nowMs);
        this.leases = new Leases(log, state, progress, claims, settings.openMessagesMax(), repeats != null);
        this.unseenTime = new UnseenTime(
                settings.log().retention().ageMs(), state.settings().get(UnseenTime.KEY));
        Compaction compaction = new Compaction(log, state);
        log.addBackgroundWork(compaction::survey);
        List<Carrier> carriers = List.of(timed, transactions.carrier(), compaction);
        Trimming trimming = new Trimming(log, unseenTime, delayed, timed, compaction, carriers, listener, nowMs);
        this.housekeeping = new Housekeeping(settings, log, progress, leases, trimming);
        this.memory = new ShardMemory(opened, progress, claims, waiters, leases);
        this.batch = new Batch(log, state, progress, waiters, delayed, timed, leases, memory, listener::commandFailed);
    }

    /** Creates the system topics and publishes the recovered state. Call before the first iteration. */
    void begin() {
        state.markAllChanged();
        batch.clear(nowMs);
        if (isReadOnly()) {
            commit();
        } else {
            batch.add(new InternalCommand(ShardLoop::decideSystemTopics));
            lookForUnseenTime();
            commit();
            delayed.begin();
            timed.begin();
            makeRoomForLeases();
            leases.begin(nowMs);
            memory.update();
        }
    }

    private void makeRoomForLeases() {
        boolean hasMoved = false;
        while (!unwritten && leases.makeRoom(hasMoved, batch::add)) {
            hasMoved = true;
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
        return doWork(true);
    }

    /** Like {@link #doWork}, but never waits for group commit. For event loops. */
    int doBorrowedWork() {
        return doWork(false);
    }

    private int doWork(boolean mayWait) {
        if (stoppedReason != null) {
            return refuseAll(Refusal.STOPPED, stoppedReason);
        }
        try {
            return unwritten ? workOnFullDisk() : round(mayWait);
        } catch (Throwable e) { // top-level handler: after any failure, nothing more may be written
            stop(e);
            return 1;
        }
    }

    /** Returns the maximum time to sleep after an idle iteration. */
    long idleNanos() {
        return TimeUnit.MILLISECONDS.toNanos(Math.max(1, nextMs() - nowMs));
    }

    /**
     * Returns whether an iteration is likely to take only microseconds: no timed task is due and the last fsync was
     * fast.
     */
    boolean isQuick() {
        return groupCommit.lastNanos() <= QUICK_FORCE_NANOS && nextMs() > clock.timeMs();
    }

    /** Returns when the next timed task is due, in epoch milliseconds. */
    long nextMs() {
        if (unwritten) {
            return writeAgainMs;
        }
        long nextMs = Math.min(housekeeping.nextMs(), Math.min(delayed.nextDueMs(), timed.nextDueMs()));
        nextMs = Math.min(nextMs, Math.min(transactions.nextDueMs(), leases.nextMs(nowMs)));
        return waiters.isEmpty() ? nextMs : Math.min(nextMs, nowMs + Deadlines.TICK_MS);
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
            writeAgainMs = nowMs;
            doWork();
        }
        if (unwritten) {
            stop(new IllegalStateException("disk full at shutdown, the last batch could not be written"));
        }
        waiters.wakeAll();
        waiters.drainReady(Command::complete);
        refuseWaiting("shard: closing");
        listener.batchAnswered();
        if (stoppedReason == null && !isReadOnly() && log.isLasting()) {
            try {
                writeLast();
            } catch (Throwable e) { // as in the main loop: the next startup recovers from the incomplete write
                stop(e);
            }
        }
    }

    /** Rejects commands submitted after {@link #finish}. */
    void refuseRest() {
        int unused = refuseAll(Refusal.STOPPED, "shard: closed");
    }

    private void writeLast() {
        long lastWrittenMs = log.lastTimeMs();
        batch.clear(nowMs);
        leases.end();
        housekeeping.gatherProgress(batch::add);
        unseenTime.stops(nowMs, lastWrittenMs);
        if (unseenTime.isChanged()) {
            batch.add(new InternalCommand(unseenTime::note));
        }
        commit();
        log.force();
        log.checkpointNow(nowMs);
    }

    /** Thread-safe. */
    void watch(QueueWatch watch) {
        watches.add(watch);
    }

    Leases leases() {
        return leases;
    }

    QueueClaims claims() {
        return claims;
    }

    @Nullable
    Repeats repeats() {
        return repeats;
    }

    Transactions transactions() {
        return transactions;
    }

    /** Thread-safe. */
    long timeMs() {
        return clock.timeMs();
    }

    /** Converts a wall-clock time to shard time. Thread-safe. */
    long timeAtMs(long momentMs) {
        return clock.timeAtMs(momentMs);
    }

    /** Returns how far shard time is ahead of the wall clock. Thread-safe. */
    long timeAheadMs() {
        return clock.aheadMs();
    }

    ShardFigures figures() {
        return new ShardFigures(
                batch.appendedMessages(),
                log.committedPosition(),
                log.startPosition(),
                log.damageCount(),
                waiters.count(),
                mailbox.count(),
                stoppedReason);
    }

    private int round(boolean mayWait) {
        nowMs = clock.advance();
        timeWatch.look(nowMs);
        batch.clear(nowMs);
        writers = 0;
        int done = batch.addAgain() + memory.purgeAbandoned(nowMs);
        if (!isReadOnly()) {
            done += lookForUnseenTime();
            done += leases.serve(nowMs, batch::add);
        }
        done += takeCommands();
        if (mayWait && syncFlush) {
            done += gather();
        }
        if (!isReadOnly()) {
            done += delayed.deliver(nowMs, batch::add);
            done += transactions.check(nowMs, batch::add);
            done += timed.deliver(nowMs, batch::add);
            done += housekeeping.decide(nowMs, batch::add);
        }
        done += waiters.expire(nowMs);
        memory.update();
        if (done > 0) {
            commit();
        }
        return done + housekeeping.work(nowMs);
    }

    /**
     * Runs an iteration while the batch cannot be written because another process used up the reported free space. No
     * command may build on the unwritten batch, so all are rejected until space is available. Reads still work.
     */
    private int workOnFullDisk() {
        nowMs = clock.advance();
        int count = refuseAll(Refusal.DISK_FULL, log.space() + ": full (expected: free space for the pending batch)");
        count += waiters.expire(nowMs);
        waiters.drainReady(Command::complete);
        if (nowMs >= writeAgainMs) {
            commit();
            count++;
        }
        return count;
    }

    /** Returns 1 if a clock jump is being recorded, otherwise 0. */
    private int lookForUnseenTime() {
        long unseenMs = clock.takeUnseenMs();
        if (unseenMs > 0 && unseenTime.passed(nowMs, unseenMs)) {
            listener.timeUnseen(unseenMs);
        }
        if (!unseenTime.isChanged() || !log.hasRoom(Decision.RECORDS_BYTES, true)) {
            return 0; // on a full disk, the jump is recorded once space is available
        }
        batch.add(new InternalCommand(unseenTime::note));
        return 1;
    }

    private boolean isReadOnly() {
        return log.readOnlyReason() != null;
    }

    private int takeCommands() {
        int count = 0;
        while (count < BATCH_COUNT_MAX && batch.bytes() < BATCH_BYTES_MAX) {
            Command command = mailbox.poll();
            if (command == null) {
                break;
            }
            batch.add(command);
            count++;
            if (command.heldBytes() > 0) {
                writers++;
            }
        }
        return count;
    }

    /** Keeps polling commands while group commit delays the fsync. */
    private int gather() {
        int count = 0;
        while (batch.bytes() < BATCH_BYTES_MAX && groupCommit.isWorthWaiting(writers)) {
            int taken = takeCommands();
            if (taken == 0) {
                pause();
            }
            count += taken;
        }
        return count;
    }

    @SuppressWarnings("ThreadPriorityCheck") // the awaited producers may need this core
    private void pause() {
        if (groupCommit.lastNanos() > QUICK_FORCE_NANOS) {
            LockSupport.parkNanos(GATHER_PAUSE_NANOS);
        } else {
            Thread.yield();
        }
    }

    private void commit() {
        if (batch.hasRecords()) {
            if (answersSealed && !unwritten) {
                batch.takeSends(this::answer);
                listener.batchAnswered();
            }
            groupCommit.begin();
            opened.settled(true);
            unwritten = !replication.commit(log);
            opened.settled(false);
            groupCommit.end();
            if (unwritten) {
                writeAgainMs = nowMs + Decision.RETRY_MS;
                return;
            }
            log.publish(log.endPosition());
            if (repeats != null) {
                repeats.committed(groupCommit.lastNanos());
            }
        } else {
            replication.confirm(log);
        }
        state.publish(catalog);
        notifyWatches();
        int arrived = mailbox.count();
        answer();
        if (syncFlush) {
            groupCommit.answered(writers + arrived);
        }
        replication.answered(log);
    }

    private void notifyWatches() {
        IntArrayList queueNos = batch.appendedQueues();
        if (!queueNos.isEmpty() && !watches.isEmpty()) {
            watches.removeIf(QueueWatch::isClosed);
            watches.forEach(watch -> watch.committed(queueNos));
        }
        queueNos.clear();
    }

    private void answer() {
        for (Command command = batch.pollAnswered(); command != null; command = batch.pollAnswered()) {
            answer(command);
        }
        waiters.drainReady(Command::complete);
        listener.batchAnswered();
    }

    private void answer(Command command) {
        mailbox.answered(command);
        command.complete();
    }

    private void stop(Throwable cause) {
        String reason = "shard: stopped: " + cause;
        stoppedReason = reason;
        listener.shardStopped(cause);
        batch.endUncommitted(reason);
        waiters.wakeAll();
        answer();
        refuseWaiting(reason);
        int unused = refuseAll(Refusal.STOPPED, reason);
    }

    private void refuseWaiting(String reason) {
        for (Command command : leases.takeWaiting()) {
            command.refuse(Refusal.STOPPED, reason);
            command.complete();
        }
    }

    private int refuseAll(Refusal refusal, String reason) {
        int count = 0;
        for (Command command = mailbox.poll(); command != null; command = mailbox.poll()) {
            command.refuse(refusal, reason);
            mailbox.answered(command);
            command.complete();
            count++;
        }
        listener.batchAnswered();
        return count;
    }

    private static void decideSystemTopics(Decision decision) {
        for (TopicConfig config : SystemTopics.configs()) {
            if (decision.state().topics().get(config.name()) == null) {
                decision.state().topics().decidePut(config).ifPresent(decision::append);
            }
        }
    }
}
