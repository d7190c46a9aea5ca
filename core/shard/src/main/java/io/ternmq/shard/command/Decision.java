package io.ternmq.shard.command;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.log.index.Removal;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.state.StateWrite;
import java.util.Objects;
import java.util.function.Supplier;

/** The execution context of a command: the state it reads and the sink for its records. Shard thread only. */
public interface Decision {
    /** A generous size estimate for a few control records. */
    int RECORDS_BYTES = 64 * 1024;

    /** The retry delay for internal work that failed or found the disk full. */
    long RETRY_MS = 1_000;

    /**
     * Returns the state as earlier commands left it. The state is changed only by appending records. If the current
     * command changes a topic, that is visible immediately. All other changes become visible only after the command
     * finishes.
     */
    ShardState state();

    /** Returns the consumer offsets, including recent commits not yet written to the log. */
    PendingProgress progress();

    /** Returns the batch's time in epoch milliseconds. Never decreases. */
    long nowMs();

    CommandLimits limits();

    long nextOffset(int queueNo);

    /** Returns the first offset of the queue's open transactions, or else {@link #nextOffset}. */
    default long lastStableOffset(int queueNo) {
        return Math.min(nextOffset(queueNo), state().producerTransactions().firstOpenOffset(queueNo));
    }

    /** Returns the offset of the queue's oldest retained message. */
    long minOffset(int queueNo);

    /** Returns the level of the formats that the command may write. */
    default FeatureLevel featureLevel() {
        return state().featureLevel();
    }

    /** Returns whether a client may write that many bytes; if not, the command has been rejected. */
    boolean admitsWrite(Command command, long bytes);

    /** Returns whether state may change; if not, the command has been rejected. Does not check free space. */
    boolean admitsChange(Command command);

    /**
     * Returns whether control records may be written, using the disk reserve if needed; if not, the command has been
     * rejected.
     *
     * @param bytes a generous size estimate
     */
    boolean admitsRecords(Command command, long bytes);

    /**
     * Returns whether there is space for an internal write, which may use the disk reserve. If not, retry after
     * {@link #RETRY_MS}.
     *
     * @param bytes a generous size estimate
     */
    boolean hasSpace(long bytes);

    String storageName();

    /** @throws RejectedException if there is no {@link #hasSpace space} for that many bytes */
    default void requireSpace(long bytes) {
        if (!hasSpace(bytes)) {
            throw new RejectedException(
                    ErrorCode.DISK_FULL, storageName() + ": full (free some space for " + bytes + " bytes)");
        }
    }

    /** Returns the shard's memory account. State added by a command is charged when the command ends. */
    MemoryAccount memory();

    /** Returns the owner of the command that is being decided. */
    Owner owner();

    /** @throws RejectedException if that many more bytes would exceed the memory budget */
    default void requireMemory(MemoryUse use, long bytes) {
        if (!memory().admits(use, owner(), bytes)) {
            throw RejectedException.overBudget(memory(), use, owner());
        }
    }

    /**
     * Like {@link #requireMemory} for {@link MemoryUse#TRANSACTIONS}, but rejects a large owner before the category is
     * full, so that the others can go on.
     *
     * @param owner the topic or group that has {@code ownedBytes} of this kind of state
     */
    default void requireShare(long bytes, String owner, long ownedBytes) {
        if (!memory().hasShare(ownedBytes, bytes)) {
            throw RejectedException.overShare(memory(), MemoryUse.TRANSACTIONS, owner, ownedBytes);
        }
    }

    /**
     * Like {@link #requireMemory}, but may also use the headroom, the part of the memory budget that is reserved for
     * serving existing clients.
     *
     * @throws RejectedException if the headroom is exhausted too
     */
    default void requireHeadroom(MemoryUse use, long bytes) {
        if (!memory().admitsToHeadroom(use, owner(), bytes)) {
            throw RejectedException.overBudget(memory(), use, owner());
        }
    }

    /** Appends a state change to the log and applies it. */
    void append(ControlRecord record);

    /** Sets a row of the state table, unless it had this value before the command. Checks no limit. */
    default <V> void put(StateKey<V> key, V value) {
        put(new StateWrite(state(), key, value));
    }

    default void put(StateWrite write) {
        if (write.isChange()) {
            append(write.record());
        }
    }

    /** Deletes a row of the state table, if it existed before the command. */
    default void delete(StateKey<?> key) {
        if (state().table().contains(key)) {
            append(new StateChanged(key.id(), null));
        }
    }

    /** Returns the log position of the control record that was appended last. */
    long lastRecordPosition();

    /** Returns a topic that the shard itself writes to. Creates it if it is missing, whatever the memory budget. */
    default Topic ensureTopic(TopicConfig config) {
        if (state().topics().get(config.name()) == null) {
            TopicChanges.create(this, config);
        }
        return Objects.requireNonNull(state().topics().get(config.name()));
    }

    /** Appends a message to a queue and stores the offset and position in the message. */
    void append(EncodedMessage message, int queueNo);

    /**
     * Re-appends a stored message so that it survives retention: same queue, same offset, new position.
     *
     * @param message the whole record as stored in the log
     */
    void move(EncodedMessage message, int queueNo);

    /** Like {@link #move}, for all messages of a stored batch. */
    void moveBatch(MessageRecord batch, BatchSummary summary, int queueNo);

    /** Appends a transaction's marker to a queue. The command must append no message. */
    void appendMarker(int queueNo);

    /** Like {@link #move}, for a marker. No message may follow in the command. */
    void moveMarker(MovedMarker marker);

    /** Removes committed messages from their queue. Readers stop seeing them once the record is durable. */
    void remove(Removal removal);

    /** Returns where a command reports the delayed and half messages that it stores, delivers or removes. */
    WaitingCharges charges();

    /** Returns a number that grows with each appended message. */
    long appendCount();

    /** Makes the current command fail, without any effect, if it later appends a message. */
    void forbidMessages(Supplier<RejectedException> rejection);

    /** Calls {@link #forbidMessages} if the topic rejects sends, because its overdue backlog takes too much space. */
    void forbidMessagesIfBlocked(String topic);

    /** Counts acknowledged messages that the command discards, unless it throws. Ignores a count below 1. */
    void discarded(DiscardReason reason, long count);

    /** Returns the retention time of topics that have none of their own. */
    long defaultRetentionMs();

    /** Completes the command once the queue has a message at or after its offset, or at its deadline. */
    void await(AwaitMessages waiter);

    /** Runs the command again in the shard's next iteration, instead of completing it now. */
    void continueLater(Command command);

    /** Defers completion. The caller keeps the command and must resubmit it. */
    void postpone(Command command);
}
