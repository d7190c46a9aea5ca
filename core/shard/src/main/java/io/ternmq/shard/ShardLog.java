package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.log.append.EntryCommitter;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.dedup.RecentSends;
import io.ternmq.shard.dedup.RetriedSends;
import io.ternmq.shard.retention.DiskPressure;
import io.ternmq.shard.state.OpenTransaction;
import io.ternmq.shard.state.Progress;
import io.ternmq.shard.state.ShardState;
import java.io.IOException;
import java.util.Collection;
import java.util.OptionalLong;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * A shard's log and the state replayed from it, without a writer. {@link Shard#lead} turns it into a running shard. It
 * is confined to one thread until then, and owned by the shard afterwards.
 */
public final class ShardLog implements AutoCloseable {
    private static final long EXPIRY_INTERVAL_MS = 1_000;

    private final CommitLog log;
    private final long segmentBytes;
    private final ShardState state;
    private final Catalog catalog = new Catalog();
    private boolean replicated;
    private boolean earlyAck;
    private boolean isStateCurrent = true;

    private final @Nullable RecentSends recentSends;
    private final MemoryAccount memory;
    private final Charge metadata;
    private final Charge transactions;
    private long expiredMs;

    private ShardLog(
            CommitLog log,
            long segmentBytes,
            ShardState state,
            @Nullable RecentSends recentSends,
            MemoryAccount memory) {
        this.memory = memory;
        this.metadata = memory.newCharge(MemoryUse.METADATA);
        this.transactions = memory.newCharge(MemoryUse.TRANSACTIONS);
        this.log = log;
        this.segmentBytes = segmentBytes;
        this.state = state;
        this.recentSends = recentSends;
    }

    /**
     * Opens and recovers the log in the directory.
     *
     * @throws io.ternmq.log.fault.LogOpenException if opening would lose data; the message says what to do
     */
    public static ShardLog open(
            ShardSettings settings, LogDirectory directory, EpochClock clock, ShardListener listener)
            throws IOException {
        return open(settings, directory, clock, listener, null);
    }

    /**
     * Like {@link #open(ShardSettings, LogDirectory, EpochClock, ShardListener)}, for a cluster node.
     *
     * @param recentSends receives every message; pass the same instance each time this process opens the log
     */
    public static ShardLog open(
            ShardSettings settings,
            LogDirectory directory,
            EpochClock clock,
            ShardListener listener,
            @Nullable RecentSends recentSends)
            throws IOException {
        ReplayedState replayed = new ReplayedState(recentSends, listener);
        CommitLog log = CommitLog.open(directory, settings.log(), replayed, clock, listener);
        ShardLog opened = new ShardLog(
                log,
                settings.log().segmentBytes(),
                replayed.state(),
                recentSends,
                settings.memory().open(clock));
        opened.chargeState();
        log.cache().limitTo(settings.memory()::cacheBytes);
        return opened;
    }

    /**
     * Charges the current state to the memory budget. Never rejected: stored data must open regardless of the budget.
     */
    void chargeState() {
        metadata.resize(state.metadataBytes());
        transactions.resize(state.transactionBytes());
        memory.updatePartitions(state.topics().indexRowCount(), state.topics().createdQueueCount());
    }

    /**
     * Gives back the memory of expired deduplication ids once their category is in demand. A topic drops them itself
     * only with its next message, which may never come. Also drops the expired outcomes of keyed jobs.
     */
    void releaseExpired(long nowMs) {
        if (Math.abs(nowMs - expiredMs) >= EXPIRY_INTERVAL_MS
                && (state.deduplication().count() > 0 || state.jobs().count() > 0)) {
            expiredMs = nowMs;
            state.jobs().expire(nowMs);
            MemoryBudget budget = memory.budget();
            if (budget.usedBytes(MemoryUse.TRANSACTIONS) > budget.reservedBytes(MemoryUse.TRANSACTIONS) / 2) {
                state.expireDeduplicationIds(nowMs);
            }
            chargeState();
        }
    }

    MemoryAccount memory() {
        return memory;
    }

    /**
     * Returns the commit log, which a follower replicates into and readers read. It stays open until this object, or
     * the shard created from it, is closed.
     */
    public CommitLog log() {
        return log;
    }

    /**
     * Returns the committed topics, groups and settings, as last published by {@link #publish} or the shard. The
     * instance stays the same when a shard is created from this log. Thread-safe.
     */
    public Catalog catalog() {
        return catalog;
    }

    /** Returns the recovered state table. Call before a shard is created from this log. */
    public StateTable table() {
        return state.table();
    }

    /** Returns the recovered level. Call before a shard is created from this log. */
    public FeatureLevel featureLevel() {
        return state.featureLevel();
    }

    /** Returns a recovered key-value record, or null. Call before a shard is created from this log. */
    public @Nullable String setting(SettingKey key) {
        return state.settings().get(key);
    }

    /** Returns how many queue numbers were assigned. Call before a shard is created from this log. */
    public int createdQueueCount() {
        return state.topics().createdQueueCount();
    }

    /** Returns the recovered open transactions. Call before a shard is created from this log. */
    public Collection<OpenTransaction> openTransactions() {
        return state.producerTransactions().all();
    }

    /** Returns whether the group has a recovered offset. Call before a shard is created from this log. */
    public boolean hasOffsets(String group) {
        return !state.progress().topics(group).isEmpty();
    }

    /** Publishes the whole state to the catalog. A follower calls this before it starts replicating. */
    public void publishAll() {
        state.markAllChanged();
        publish();
    }

    /** Publishes state changes to the catalog. A follower calls this between batches. */
    public void publish() {
        releaseExpired(log.lastTimeMs());
        log.reserveForCopies(DiskPressure.followerReserveBytes(
                log.sizeBytes(), segmentBytes, memory.budget().shardCount()));
        chargeState();
        state.publish(catalog, log.committedPosition());
    }

    /**
     * Makes the shard created from this log commit to a quorum instead of the local disk.
     *
     * @param committer waits for the quorum
     */
    public void commitBy(EntryCommitter committer) {
        log.setCommitter(committer);
        replicated = true;
    }

    /**
     * Makes the shard created from this log acknowledge a send as soon as its messages have been assigned log
     * positions, before the commit. Acknowledged messages can then be lost if this node fails. Readers still see only
     * committed messages.
     */
    public void enableEarlyAck() {
        earlyAck = true;
    }

    boolean isEarlyAck() {
        return earlyAck;
    }

    /** Returns the number of parts into which the state digest is split. */
    public static int digestParts() {
        return Progress.PARTS;
    }

    /**
     * Computes the digest of one part of the state, for comparison between replicas. A follower calls this between
     * batches, the leader during a commit.
     *
     * @param part 0 to {@link #digestParts}-1
     * @return a value that is equal on all nodes with the same entries; empty while a command is being written whose
     *     changes are not yet applied
     */
    public OptionalLong digest(int part) {
        return isStateCurrent ? OptionalLong.of(state.digest(part, log::nextOffset)) : OptionalLong.empty();
    }

    /** Sets whether the state reflects everything appended to the log. */
    void setStateCurrent(boolean current) {
        isStateCurrent = current;
    }

    BatchCommitter committer(boolean fsync) {
        return new BatchCommitter(fsync && !replicated);
    }

    /** Returns a deduplicator of retried sends for the shard, or null outside a cluster. */
    @Nullable
    RetriedSends retriedSends() {
        return recentSends == null ? null : new RetriedSends(recentSends, log);
    }

    boolean isReplicated() {
        return replicated;
    }

    ShardState state() {
        return state;
    }

    /** Releases the directory. Only for a log that was not turned into a shard. */
    @Override
    public void close() throws IOException {
        memory.close();
        log.close();
    }
}
