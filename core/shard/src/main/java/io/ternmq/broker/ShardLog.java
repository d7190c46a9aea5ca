package io.ternmq.broker;

import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.repeat.RecentSends;
import io.ternmq.broker.repeat.Repeats;
import io.ternmq.broker.state.Progress;
import io.ternmq.broker.state.ShardState;
import io.ternmq.log.CommitLog;
import io.ternmq.log.EntryCommitter;
import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;
import java.util.OptionalLong;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * A shard's log and the state that its records make: all that there is of a shard before somebody decides on it. Opened, it is as the
 * last writer left it; {@link Shard#lead} makes a shard of it. Belongs to one thread until then, and to the shard afterwards.
 */
public final class ShardLog implements AutoCloseable {
    private final CommitLog log;
    private final ShardState state;
    private final Catalog catalog = new Catalog();
    private boolean committedElsewhere;
    private boolean answersSealed;
    private boolean isSettled = true;

    private final @Nullable RecentSends recentSends;
    private final MemoryAccount memory;
    private final Charge metadata;
    private final Charge transactions;

    private ShardLog(CommitLog log, ShardState state, @Nullable RecentSends recentSends, MemoryAccount memory) {
        this.memory = memory;
        this.metadata = memory.newCharge(MemoryUse.METADATA);
        this.transactions = memory.newCharge(MemoryUse.TRANSACTIONS);
        this.log = log;
        this.state = state;
        this.recentSends = recentSends;
    }

    /**
     * Opens the log in the folder and recovers it.
     *
     * @param clock wall-clock milliseconds
     * @throws io.ternmq.log.LogRefusedException when it cannot be opened without losing what was written; says what to do
     */
    public static ShardLog open(
            ShardSettings settings, LogDirectory directory, EpochClock clock, ShardListener listener)
            throws IOException {
        return open(settings, directory, clock, listener, null);
    }

    /**
     * As {@link #open(ShardSettings, LogDirectory, EpochClock, ShardListener)}, for a node of a cluster.
     *
     * @param recentSends learns of all messages; the same one each time that this process opens the log
     */
    public static ShardLog open(
            ShardSettings settings,
            LogDirectory directory,
            EpochClock clock,
            ShardListener listener,
            @Nullable RecentSends recentSends)
            throws IOException {
        ReplayedState replayed = new ReplayedState(recentSends);
        CommitLog log = CommitLog.open(directory, settings.log(), replayed, clock, listener);
        ShardLog opened = new ShardLog(
                log, replayed.state(), recentSends, settings.memory().open(clock));
        opened.chargeState();
        return opened;
    }

    /** Charges the state as it is now. It is never rejected: what was stored must open, whatever the budget. */
    void chargeState() {
        metadata.resize(state.metadataBytes());
        transactions.resize(state.transactionBytes());
        memory.partitionsCreated(state.topics().createdQueueCount());
    }

    MemoryAccount memory() {
        return memory;
    }

    /**
     * The log itself: a node that does not lead has it follow, and others read it.
     *
     * @return open until this is closed, or the shard that was made of it
     */
    public CommitLog log() {
        return log;
    }

    /**
     * The topics, groups and settings that are committed.
     *
     * @return the same one before and after a shard is made of this log; as {@link #publish} or the shard left it. Any thread
     */
    public Catalog catalog() {
        return catalog;
    }

    /** Tells the catalog everything. For who follows, before it does. */
    public void publishAll() {
        state.markAllChanged();
        publish();
    }

    /** Tells the catalog what has changed. For who follows, between batches. */
    public void publish() {
        chargeState();
        state.publish(catalog);
    }

    /**
     * The shard that is made of this log commits what a majority of several nodes has, not what this disk has.
     *
     * @param committer waits for the majority
     */
    public void commitBy(EntryCommitter committer) {
        log.commitBy(committer);
        committedElsewhere = true;
    }

    /**
     * The shard that is made of this log answers sends as soon as it has put them in order, before they are committed: they are lost if this
     * node is. Readers see them once they are committed, as ever.
     */
    public void answerSealed() {
        answersSealed = true;
    }

    boolean answersSealed() {
        return answersSealed;
    }

    /** In so many parts the state is compared. */
    public static int digestParts() {
        return Progress.PARTS;
    }

    /**
     * Compares the state with that of other nodes, a part at a time. For who follows, between batches; and for who commits, in the commit.
     *
     * @param part 0 to {@link #digestParts}-1
     * @return the same on all nodes that have the same entries; nothing while a command is being written, whose changes are not in the state yet
     */
    public OptionalLong digest(int part) {
        return isSettled ? OptionalLong.of(state.digest(part, log::nextOffset)) : OptionalLong.empty();
    }

    /** The state has all that was decided, or has not for a moment. */
    void settled(boolean newSettled) {
        isSettled = newSettled;
    }

    /** @return how the shard that is made of it commits */
    Replication replication(boolean isForced) {
        return new LocalDisk(isForced && !committedElsewhere);
    }

    /** @return what tells repeated sends, for the shard that is made of it; null without a cluster */
    @Nullable
    Repeats repeats() {
        return recentSends == null ? null : new Repeats(recentSends, log);
    }

    boolean isCommittedElsewhere() {
        return committedElsewhere;
    }

    ShardState state() {
        return state;
    }

    /** Gives the folder back; for a log that no shard was made of. */
    @Override
    public void close() throws IOException {
        memory.close();
        log.close();
    }
}
