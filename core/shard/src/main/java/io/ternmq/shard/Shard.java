package io.ternmq.shard;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogPin;
import io.ternmq.log.LogReader;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.log.key.KeyIndex;
import io.ternmq.log.recovery.RecoveryReport;
import io.ternmq.log.segment.DiskSpace;
import io.ternmq.log.segment.LogCache;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.SubscribedTopics;
import io.ternmq.shard.dedup.ProducerSequences;
import io.ternmq.shard.dedup.RetriedSends;
import io.ternmq.shard.lease.Leases;
import io.ternmq.shard.retention.ExpiredCounts;
import io.ternmq.shard.retention.HeldTopics;
import io.ternmq.shard.retention.PeerGroups;
import io.ternmq.shard.retention.ResolvedLetters;
import io.ternmq.shard.state.ConfiguredRetention;
import io.ternmq.shard.state.FirstReads;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.QueueWatch;
import io.ternmq.shard.tail.TailCursor;
import io.ternmq.shard.timer.CancelledSends;
import io.ternmq.shard.timer.MovedTimers;
import io.ternmq.shard.transaction.Transactions;
import io.ternmq.shard.upgrade.Upgrade;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A shard: one commit log, its state and a single writer. Any thread may submit commands, which complete once their
 * records are committed. Reads go directly to the log and see only committed data.
 *
 * <p>The writer is the shard's own thread. A submitter never does its work, because any iteration may wait for the
 * disk.
 */
public final class Shard implements AutoCloseable {
    private final CommitLog log;
    private final ShardLoop loop;
    private final Mailbox mailbox;
    private final Catalog catalog;
    private final Thread thread;
    private final MemoryAccount memory;
    private final CancelledSends cancelledSends = new CancelledSends();
    private final MovedTimers movedTimers = new MovedTimers(LimitKind.RESCHEDULED_MESSAGES.max());

    /** Held for the last iteration, and afterwards by any thread that rejects what is left in the mailbox. */
    private final ReentrantLock finishLock = new ReentrantLock();

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean closeBegun = new AtomicBoolean();
    private volatile boolean closing;
    private volatile boolean finished;

    private Shard(ShardLog opened, ShardLoop loop, Mailbox mailbox, Catalog catalog) {
        this.log = opened.log();
        this.loop = loop;
        this.memory = opened.memory();
        this.mailbox = mailbox;
        this.catalog = catalog;
        this.thread = new Thread(this::run, "tern-shard");
        memory.limits().get(LimitKind.SHARD_QUEUE).measure(() -> new Limit.Use(mailbox.count(), mailbox.countMax()));
    }

    /** Opens the log in the directory and calls {@link #lead}. */
    public static Shard open(
            ShardSettings settings,
            LogDirectory directory,
            EpochClock clock,
            NanoClock nanoClock,
            ShardListener listener)
            throws IOException {
        ShardLog opened = ShardLog.open(settings, directory, clock, listener);
        try {
            return lead(settings, opened, clock, nanoClock, listener);
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    /**
     * Creates the shard that acts as the only writer of an open log, migrates older data, and creates any missing
     * system topics. No background work runs before {@link #start}.
     *
     * @param opened owned and closed by the shard
     * @throws LogOpenException if the disk has no room for the migration; nothing has been changed then
     */
    public static Shard lead(
            ShardSettings settings, ShardLog opened, EpochClock clock, NanoClock nanoClock, ShardListener listener) {
        Upgrade.requireSpaceToMigrate(opened.state(), opened.log());
        Catalog catalog = opened.catalog();
        Mailbox mailbox = new Mailbox(settings.mailboxCountMax(), settings.mailboxBytesMax());
        BatchCommitter committer = opened.committer(settings.flush() == Flush.SYNC);
        ShardLoop loop = new ShardLoop(settings, opened, committer, mailbox, catalog, clock, nanoClock, listener);
        loop.begin();
        return new Shard(opened, loop, mailbox, catalog);
    }

    /**
     * Makes a shard that opened read-only writable again. The operator thereby accepts the corruption listed in
     * {@link #recoveryReport} and the possible loss of state changes. This is recorded in the log, so later restarts
     * reach the same state. Call before {@link #start}; does nothing unless the shard is read-only.
     */
    public void acceptCorruption() {
        if (log.readOnlyReason() != null) {
            log.acceptCorruption();
            loop.begin();
        }
    }

    /**
     * Raises the only shard of an unreplicated queue to the newest level, unless it cannot be written. Call before
     * {@link #start}.
     */
    public void finalizeUpgrade() {
        if (catalog.featureLevel() != FeatureLevel.NEWEST
                && log.readOnlyReason() == null
                && log.hasSpace(Decision.RECORDS_BYTES, true)) {
            loop.commitNow(new InternalCommand(decision -> Upgrade.raise(decision, FeatureLevel.NEWEST)));
        }
    }

    /** Returns why the shard is read-only until {@link #acceptCorruption}, or null. Call before {@link #start}. */
    public @Nullable String readOnlyReason() {
        return log.readOnlyReason();
    }

    /**
     * Applies the given retention limits, in-flight message limit and pending half message limit. All other settings
     * are ignored. Thread-safe.
     */
    public void setLimits(ShardSettings settings) {
        log.setRetention(settings.log().retention());
        leases().setInFlightMax(settings.openMessagesMax());
        transactions().setUndecidedMax(settings.transactions().undecidedMax());
    }

    /** Stores the configured retention time with the data, for the processes that lack the setting. Thread-safe. */
    public void storeRetention(long timeMs) {
        if (!ConfiguredRetention.timeMs(catalog.table()).equals(OptionalLong.of(timeMs))) {
            // If this fails, for example on a full disk, the next start stores it.
            var _ = submit(StateCommands.put(ConfiguredRetention.TIME_MS, Long.toString(timeMs), Outcome.ignored()));
        }
    }

    /** Makes retention respect the groups of other shards. Call before {@link #start}. */
    public void setPeerGroups(PeerGroups peers) {
        loop.setPeerGroups(peers);
    }

    /**
     * Makes retention keep the messages that are held at a given time, or all of them while the function returns
     * {@link HeldTopics#UNKNOWN}. Call before {@link #start}.
     */
    public void setHolds(LongFunction<HeldTopics> holds) {
        loop.setHolds(holds);
    }

    /** Lets retention delete the dead letters that were retried or redriven. Until then, it keeps all. Thread-safe. */
    public void setResolvedLetters(ResolvedLetters letters) {
        loop.setResolvedLetters(letters);
    }

    /** Keeps the audit log within these limits, if the time is longer than the log's. Call before {@link #start}. */
    public void setAuditRetention(TopicRetention retention) {
        loop.setAuditRetention(retention);
    }

    /** Makes delayed and half messages count against these quotas. Thread-safe. */
    public void chargeTo(Quotas quotas) {
        loop.chargeTo(quotas);
    }

    public void start() {
        thread.start();
    }

    /**
     * Submits a command. Thread-safe.
     *
     * @return false if the mailbox is full; the caller then sends its protocol's "busy" response
     */
    public boolean submit(Command command) {
        boolean accepted = enqueue(command);
        if (accepted) {
            mailbox.wake();
        }
        return accepted;
    }

    /**
     * Like {@link #submit}, but does not wake the shard, so the caller must call {@link #wake} soon. Use it to submit
     * several commands at once. Thread-safe.
     *
     * @return false if the mailbox is full
     */
    public boolean enqueue(Command command) {
        if (closing) {
            return false;
        }
        if (!mailbox.offer(command)) {
            memory.limits().hit(LimitKind.SHARD_QUEUE, "");
            return false;
        }
        if (finished) { // the shard closed concurrently
            rejectRemaining();
        }
        return true;
    }

    /** Makes the shard's thread process the enqueued commands. Thread-safe. */
    public void wake() {
        if (mailbox.isUnattended()) {
            mailbox.wake();
        }
    }

    /**
     * Returns whether the calling thread is the writer, as in a command's callback. Such a thread must not block on the
     * shard.
     */
    public boolean isWriterThread() {
        return Thread.currentThread() == thread || finishLock.isHeldByCurrentThread();
    }

    /** Returns the committed topics, groups and settings. Thread-safe. */
    public Catalog catalog() {
        return catalog;
    }

    /** Returns the account that this shard and its clients charge their memory to. Thread-safe. */
    public MemoryAccount memory() {
        return memory;
    }

    /** Registers a watch, which is notified of messages committed to its queues until it is closed. Thread-safe. */
    public void watch(QueueWatch watch) {
        loop.watch(watch);
    }

    /** Returns the transaction service. Callers may use only its thread-safe methods. */
    public Transactions transactions() {
        return loop.transactions();
    }

    public CancelledSends cancelledSends() {
        return cancelledSends;
    }

    public MovedTimers movedTimers() {
        return movedTimers;
    }

    /** Returns the deduplicator for sends retried after a failover, or null outside a cluster. Thread-safe. */
    public @Nullable RetriedSends retriedSends() {
        return loop.retriedSends();
    }

    /** Returns the lease service. Callers may use only its thread-safe methods. */
    public Leases leases() {
        return loop.leases();
    }

    /** Returns the queue ownership table. Callers may use only its thread-safe methods. */
    public QueueClaims claims() {
        return loop.claims();
    }

    /**
     * Returns the size limits of one command, so that oversized requests can be rejected before submission.
     * Thread-safe.
     */
    public CommandLimits limits() {
        return log.limits();
    }

    /** Returns the reader of committed messages, usable from any broker thread. */
    public LogReader reader() {
        return log.reader();
    }

    /** Reads the next chunk of committed messages, as {@link LogTail#read} does. May block on the disk. */
    public TailCursor readTail(LogTail tail, TailCursor from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        return tail.read(log, catalog, from.atMost(log.committedPosition()), consumer, scratch);
    }

    /** Returns the queue index, with each queue's offset range. Thread-safe. */
    public QueueIndex queues() {
        return log.queues();
    }

    /** Returns the level of the formats that this shard may write. Thread-safe. */
    public FeatureLevel featureLevel() {
        return loop.featureLevel();
    }

    public boolean isReplicated() {
        return loop.isReplicated();
    }

    public ProducerSequences producerSequences() {
        return loop.producerSequences();
    }

    /** Returns the key index, usable from any broker thread. */
    public KeyIndex keys() {
        return log.keys();
    }

    /**
     * Returns the shard time, the basis of all timeouts and delays. Thread-safe.
     *
     * @return epoch milliseconds that follow the wall clock but never decrease: while the wall clock is behind, shard
     *     time advances at 7/8 of real time
     */
    public long timeMs() {
        return loop.timeMs();
    }

    /** Returns the age that retention gives to data of this store time. Downtime and clock jumps do not count. */
    public long retentionAgeMs(long storedMs) {
        return Math.max(0, ClockJumps.persistedAgeMs(catalog().table().get(ClockJumps.KEY), storedMs, timeMs()));
    }

    /**
     * Converts a wall-clock time to shard time, for scheduling work that must not run earlier. Thread-safe.
     *
     * @param wallClockMs epoch milliseconds
     * @return normally the same value; a later one while shard time is ahead of the wall clock
     */
    public long timeAtMs(long wallClockMs) {
        return loop.timeAtMs(wallClockMs);
    }

    /** Returns how far shard time is ahead of a wall clock that was set back; normally 0. Thread-safe. */
    public long timeAheadMs() {
        return loop.timeAheadMs();
    }

    /** Returns how shard time relates to the wall clock, now and in the past. Thread-safe. */
    public ClockHistory clockHistory() {
        return loop.clockHistory();
    }

    /** Returns the id that the log got when it was created. All its replicas and restored copies share it. */
    public long logId() {
        return log.logId();
    }

    /** Returns a snapshot of the shard's statistics. Thread-safe. */
    public ShardStats stats() {
        return loop.stats();
    }

    /** Thread-safe. */
    public LogCache.Stats cacheStats() {
        return log.cache().stats();
    }

    /** Returns the mailbox capacity, in commands. Thread-safe. */
    public int mailboxCountMax() {
        return mailbox.countMax();
    }

    /** Returns how many messages retention has deleted unconsumed since the shard was opened. Thread-safe. */
    public Map<ExpiredCounts.Pair, Long> expired() {
        return loop.expired();
    }

    /** Returns the backlogs that retention keeps beyond its time, as of its last pass. Thread-safe. */
    public List<OverdueBacklog> overdue() {
        return loop.overdue();
    }

    /** Returns where reads by offset are reported. Thread-safe. */
    public FirstReads firstReads() {
        return loop.firstReads();
    }

    /** Makes a group hold its topics. If the shard is busy or full, it stores that later. */
    public void subscribe(Owner owner, String group, Collection<String> topics) {
        if (!submit(SubscribedTopics.command(group, topics, Outcome.ignored()).ownedBy(owner))) {
            topics.forEach(topic -> loop.pendingSubscriptions().add(owner, group, topic));
        }
    }

    /** Returns the counts to which everything adds that discards this shard's messages. Thread-safe. */
    public DiscardCounts discards() {
        return loop.discards();
    }

    /** Returns the size of the index and checkpoint files. May block on the disk. */
    public long indexBytes() {
        return log.indexBytes();
    }

    /** Returns the limits for topics without a retention of their own. Thread-safe. */
    public LogSettings.RetentionPolicy retention() {
        return log.retention();
    }

    /** See {@link LogDirectory#oldestRunningCall}. Thread-safe. */
    public long oldestDiskCall() {
        return log.oldestRunningCall();
    }

    /** Returns the usage of the log's disk. May block on the disk. */
    public DiskSpace diskSpace() {
        return log.diskSpace();
    }

    /** Returns whether the disk is full, and what can be freed. May block on the disk. */
    public ShardSpace space() {
        return new ShardSpace(
                log.isDiskFull(),
                log.diskSpace().usableBytes(),
                log.quorumFreeBytes(),
                log.replicaDisks().address(),
                log.reservedBytes(),
                loop.deadBytes(),
                log.trimmedBytes(),
                log.pinnedBytes());
    }

    /** Returns whether sends were rejected for lack of space, as of the last look at the disk. Does not block. */
    public boolean wasDiskFull() {
        return log.wasDiskFull();
    }

    /** Pins the committed log for a backup. Callable from any broker thread. */
    public LogPin pinLog() throws IOException {
        return log.pin();
    }

    /** Like {@link #pinLog}, without the checkpoints. */
    public LogPin pinEntries() {
        return log.pinEntries();
    }

    /**
     * Returns the committed end of the log, once no power failure can take it back. Thread-safe; may block on the disk.
     *
     * @throws RejectedException if the shard is closed
     */
    public long durableEnd() {
        long end = log.committedPosition();
        if (!isReplicated() && log.durablePosition() < end && !log.readIfOpen(CommitLog::fsync)) {
            throw new RejectedException(ErrorCode.STOPPED, "shard: closed");
        }
        return end;
    }

    public RecoveryReport recoveryReport() {
        return log.recoveryReport();
    }

    /** Runs one iteration on the calling thread and returns the amount of work done. For tests. */
    int doWork() {
        return loop.doWork();
    }

    /** Returns how long the shard's thread would sleep after a round without work. For tests that have no thread. */
    long idleNanos() {
        return loop.idleNanos();
    }

    /**
     * Runs one step of the log's background work and returns whether it did anything. For tests whose log has no
     * thread.
     */
    boolean maintain() {
        return log.maintain();
    }

    /** Completes the submitted commands, fsyncs, writes a checkpoint and closes the log. Idempotent. */
    @Override
    public void close() {
        if (!closeBegun.compareAndSet(false, true)) {
            return;
        }
        closing = true;
        if (thread.isAlive()) {
            mailbox.close();
            awaitStopped();
        } else {
            finish();
        }
        memory.close();
        try {
            log.close();
        } catch (IOException e) {
            throw new UncheckedIOException("log: could not be closed cleanly; the next start recovers it", e);
        }
    }

    private void awaitStopped() {
        boolean interrupted = false;
        while (true) {
            try {
                stopped.await();
                break;
            } catch (InterruptedException e) {
                interrupted = true; // the log must not be closed while its writer is running
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closing) {
                if (loop.doWork() == 0) {
                    mailbox.sleep(loop.idleNanos());
                }
            }
            finish();
        } finally {
            stopped.countDown();
        }
    }

    private void finish() {
        finishLock.lock();
        try {
            loop.finish();
        } finally {
            finishLock.unlock();
        }
        finished = true;
        rejectRemaining();
    }

    /** Rejects commands that missed the last iteration. Called by the closing thread or by the submitter. */
    private void rejectRemaining() {
        finishLock.lock();
        try {
            loop.rejectRemaining();
        } finally {
            finishLock.unlock();
        }
    }
}
