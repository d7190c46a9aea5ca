package io.ternmq.shard;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.CommitLog;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.append.CommandTooLargeException;
import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.index.Marker;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.log.index.Removal;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.AwaitMessages;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.WaitingCharges;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.delivery.Waiters;
import io.ternmq.shard.lease.Leases;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.retention.OverdueBacklogs;
import io.ternmq.shard.state.OpenTransaction;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The shard's current batch. Commands execute into it in order, each seeing the changes of earlier ones. Nothing is
 * visible outside the shard until the batch is committed. If a command throws, only that command fails: its appends
 * are discarded and the batch continues. Shard thread only.
 */
final class Batch implements Decision, StagedChanges.Target {
    private final CommitLog log;
    private final ShardState state;
    private final PendingProgress progress;
    private final Waiters waiters;
    private final DelayedDelivery delayed;
    private final TimedDelivery timed;
    private final Leases leases;
    private final PartitionEpochs epochs;
    private final ShardMemory memory;
    private final Consumer<Throwable> errorHandler;
    private final IntArrayList appendedQueues = new IntArrayList();
    private final RecordOutput recordOutput = new RecordOutput();
    private final StagedChanges staged = new StagedChanges();
    private final ArrayDeque<TopicChange> topicChanges = new ArrayDeque<>();
    private final ArrayDeque<Command> completed = new ArrayDeque<>();
    private final ArrayDeque<Command> yielded = new ArrayDeque<>();
    private long nowMs;
    private long bytes;
    private long lastRecordPosition;
    private @Nullable Command deciding;
    /**
     * True once the current command's {@code decide} method has returned. From then on, part of the batch may already
     * have been written to disk.
     */
    private boolean isDecided;

    private @Nullable Command waiting;
    private boolean begun;
    /** Mirrors {@link SiteFence#KEY}, which every send would otherwise look up. */
    private boolean isFenced;

    /** The id range of the current command's last message, or 0. */
    private long idRangeHash;

    private final AtomicLong appendedMessages = new AtomicLong();
    private final DiscardCounts discards;
    private final OverdueBacklogs backlogs;
    private final WaitingCharges charges;
    private long appendCount;
    /** Null unless the current command may append no message. */
    private @Nullable Supplier<RejectedException> messageRejection;

    /** What the current command has discarded. A command that throws runs again, and must not count twice. */
    private final Map<DiscardReason, Long> stagedDiscards = new EnumMap<>(DiscardReason.class);

    /** A topic that the current command created or changed, with its previous value for rollback. */
    private record TopicChange(TopicPut put, @Nullable Topic before) {}

    /** @param errorHandler receives unexpected exceptions (not rejections) thrown by commands, which indicate a bug */
    Batch(
            DiscardCounts discards,
            OverdueBacklogs backlogs,
            CommitLog log,
            ShardState state,
            PendingProgress progress,
            Waiters waiters,
            DelayedDelivery delayed,
            TimedDelivery timed,
            Leases leases,
            PartitionEpochs epochs,
            ShardMemory memory,
            Consumer<Throwable> errorHandler) {
        this.memory = memory;
        this.discards = discards;
        this.backlogs = backlogs;
        this.log = log;
        this.charges = new WaitingCharges(log.reader());
        this.state = state;
        this.progress = progress;
        this.waiters = waiters;
        this.delayed = delayed;
        this.timed = timed;
        this.leases = leases;
        this.epochs = epochs;
        this.errorHandler = errorHandler;
        this.isFenced = state.table().contains(SiteFence.KEY);
    }

    void clear(long timeMs) {
        nowMs = timeMs;
        bytes = 0;
        begun = false;
        completed.clear();
    }

    /** Resumes the commands that yielded with work remaining, and returns their count. */
    int resumeYielded() {
        int count = yielded.size();
        for (int left = count; left > 0; left--) {
            add(yielded.remove());
        }
        return count;
    }

    boolean hasMore() {
        return !yielded.isEmpty();
    }

    /** Executes one command. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    void add(Command command) {
        deciding = command;
        if (!begun) {
            log.beginBatch(nowMs);
            begun = true;
        }
        waiting = null;
        idRangeHash = 0;
        log.beginCommand();
        boolean hasFinished = tryDecide(command);
        charges.endCommand(hasFinished);
        if (hasFinished) {
            isDecided = true;
            log.endCommand();
            staged.drainTo(this);
            isDecided = false;
        }
        deciding = null;
        memory.update();
        if (waiting != command) {
            completed.add(command);
        }
    }

    /** Returns whether the command finished; if not, its appends have been discarded. */
    private boolean tryDecide(Command command) {
        long bytesBefore = bytes;
        try {
            command.decide(this);
            if (!stagedDiscards.isEmpty()) {
                stagedDiscards.forEach(discards::add);
            }
            return true;
        } catch (LogFailedException e) {
            throw e; // the log accepts no more writes
        } catch (Throwable e) { // no failure of one command may affect the rest of the batch
            log.dropCommand();
            staged.clear();
            topicChanges.forEach(change -> state.rollBack(change.put(), change.before()));
            bytes = bytesBefore;
            yielded.remove(command);
            waiting = null;
            reject(command, e);
            return false;
        } finally {
            messageRejection = null;
            topicChanges.clear();
            if (!stagedDiscards.isEmpty()) {
                stagedDiscards.clear();
            }
        }
    }

    private void reject(Command command, Throwable cause) {
        if (cause instanceof RejectedException rejected) {
            command.reject(rejected.errorCode(), rejected.detail());
        } else if (cause instanceof CommandTooLargeException) {
            command.reject(ErrorCode.TOO_LARGE, String.valueOf(cause.getMessage()));
            if (command instanceof InternalCommand) {
                errorHandler.accept(cause); // an internal command has no client to report to
            }
        } else {
            command.reject(ErrorCode.FAILED, "internal server error, see the server log; nothing was changed");
            errorHandler.accept(cause);
        }
    }

    /**
     * Aborts the batch without committing it. Its records may still have reached the disk and survive a restart, so
     * the outcome of its commands is unknown. A partially executed command and commands that yielded are rejected.
     */
    void abort(String reason) {
        if (hasRecords()) {
            completed.forEach(command -> command.markUnknown(reason));
        } else {
            completed.forEach(command -> command.reject(ErrorCode.STOPPED, reason));
        }
        if (deciding != null) {
            if (isDecided) {
                deciding.markUnknown(reason);
            } else {
                deciding.reject(ErrorCode.STOPPED, reason);
            }
            completed.add(deciding);
            deciding = null;
        }
        yielded.forEach(command -> command.reject(ErrorCode.STOPPED, reason));
        completed.addAll(yielded);
        yielded.clear();
    }

    boolean isFenced() {
        return isFenced;
    }

    /** Stops the commands that do not ask {@link #admitsChange}, such as the shard's own. */
    private void requireUnfenced() {
        if (isFenced) {
            throw new RejectedException(ErrorCode.READ_ONLY, SiteFence.REJECTION);
        }
    }

    boolean hasRecords() {
        return bytes > 0;
    }

    long bytes() {
        return bytes;
    }

    /** Removes and returns the next command to complete, in arrival order, or null. */
    @Nullable
    Command pollCompleted() {
        return completed.poll();
    }

    /** Removes the append commands and passes them to the consumer in arrival order, before the batch is committed. */
    void drainSends(Consumer<Command> consumer) {
        for (int left = completed.size(); left > 0; left--) {
            Command command = completed.remove();
            if (command instanceof AppendCommand append && append.allowsEarlyAck()) {
                consumer.accept(command);
            } else {
                completed.add(command);
            }
        }
    }

    /** Returns the number of messages appended since the shard was opened. Thread-safe. */
    long appendedMessages() {
        return appendedMessages.get();
    }

    @Override
    public WaitingCharges charges() {
        return charges;
    }

    @Override
    public long appendCount() {
        return appendCount;
    }

    @Override
    public void forbidMessages(Supplier<RejectedException> rejection) {
        messageRejection = rejection;
    }

    @Override
    public void forbidMessagesIfBlocked(String topic) {
        Supplier<RejectedException> rejection = backlogs.rejection(topic);
        if (rejection != null) {
            forbidMessages(rejection);
        }
    }

    @Override
    public void discarded(DiscardReason reason, long count) {
        if (count > 0) {
            stagedDiscards.merge(reason, count, Long::sum);
        }
    }

    /** Returns the queues appended to since the caller last cleared this list. */
    IntArrayList appendedQueues() {
        return appendedQueues;
    }

    @Override
    public MemoryAccount memory() {
        return memory.account();
    }

    @Override
    public Owner owner() {
        return deciding == null ? Owner.SERVER : deciding.owner();
    }

    @Override
    public ShardState state() {
        return state;
    }

    @Override
    public PendingProgress progress() {
        return progress;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public CommandLimits limits() {
        return log.limits();
    }

    @Override
    public long nextOffset(int queueNo) {
        return log.nextOffset(queueNo);
    }

    @Override
    public long minOffset(int queueNo) {
        return log.queues().minOffset(queueNo);
    }

    @Override
    public boolean admitsWrite(Command command, long wantedBytes) {
        if (!admitsChange(command)) {
            return false;
        }
        if (!log.hasSpace(wantedBytes, false)) {
            command.reject(
                    ErrorCode.DISK_FULL,
                    log.storageName() + ": full except for the reserve (free some space for " + wantedBytes
                            + " bytes)");
            return false;
        }
        return true;
    }

    @Override
    public boolean admitsRecords(Command command, long wantedBytes) {
        if (!admitsChange(command)) {
            return false;
        }
        if (!hasSpace(wantedBytes)) {
            command.reject(
                    ErrorCode.DISK_FULL, storageName() + ": full (free some space for " + wantedBytes + " bytes)");
            return false;
        }
        return true;
    }

    @Override
    public String storageName() {
        return log.storageName();
    }

    @Override
    public boolean hasSpace(long wantedBytes) {
        return log.hasSpace(wantedBytes, true);
    }

    @Override
    public boolean admitsChange(Command command) {
        if (isFenced) {
            command.reject(ErrorCode.READ_ONLY, SiteFence.REJECTION);
            return false;
        }
        String readOnlyReason = log.readOnlyReason();
        if (readOnlyReason != null) {
            command.reject(ErrorCode.READ_ONLY, "shard: read-only: " + readOnlyReason);
            return false;
        }
        return true;
    }

    @Override
    public void append(ControlRecord record) {
        requireUnfenced();

        epochs.before(record, this);
        record.encode(recordOutput.clear());
        long position = log.appendControl(record.kind(), recordOutput.buffer(), 0, recordOutput.length());
        bytes += recordOutput.length();
        lastRecordPosition = position;
        staged.add(record, position);
        if (record
                instanceof
                TopicPut put) { // applied immediately, because the command that creates a topic may use it right away
            topicChanges.push(
                    new TopicChange(put, state.topics().get(put.config().name())));
            state.apply(record, position);
        }
    }

    @Override
    public long lastRecordPosition() {
        return lastRecordPosition;
    }

    @Override
    public void recordAppended(ControlRecord record, long position) {
        if (record instanceof TransactionEnded ended) {
            wakeReaders(state.producerTransactions().get(ended.producerId()));
        }
        if (!(record instanceof TopicPut)) {
            state.apply(record, position);
        }
        if (record instanceof StateChanged change && change.id().kind() == StateKind.SITE_FENCE) {
            isFenced = true;
        }
        if (record instanceof TopicDeleted deleted) {
            for (int queueNo : deleted.queueNos()) {
                waiters.wakeAll(queueNo);
            }
            delayed.topicDeleted();
        }
        timed.applied(record);
        leases.applied(record);
    }

    private void wakeReaders(@Nullable OpenTransaction ended) {
        if (ended != null) {
            for (OpenTransaction.Partition partition : ended.partitions()) {
                appendedQueues.addInt(partition.queueNo());
                waiters.wakeAll(partition.queueNo());
                leases.messageAppended(partition.queueNo());
            }
        }
    }

    @Override
    public void appendMarker(int queueNo) {
        requireUnfenced();
        log.appendMarker(queueNo);
        bytes += Marker.BYTES;
    }

    @Override
    public void append(EncodedMessage message, int queueNo) {
        requireUnfenced();
        if (messageRejection != null) {
            throw messageRejection.get();
        }
        appendCount++;
        BatchSummary batch = message.batch();
        if (batch != null) {
            appendBatch(message, batch, queueNo);
            return;
        }
        long offset = log.nextOffset(queueNo);
        long[] keys = state.isCompactedOnTrim(queueNo) ? message.keyHashesIn(queueNo) : message.keyHashes();
        long rangeHash = keys.length == 1 ? message.idRangeHash() : 0;
        int keyCount = rangeHash != 0 && rangeHash == idRangeHash ? 0 : keys.length;
        idRangeHash = rangeHash;
        long position = log.appendMessage(
                message.buffer(), message.index(), message.length(), queueNo, message.tagHash(), keys, keyCount);
        message.appended(offset, position);
        bytes += message.length();
        staged.add(queueNo, message.tagHash(), offset);
    }

    private void appendBatch(EncodedMessage record, BatchSummary batch, int queueNo) {
        long offset = log.nextOffset(queueNo);
        record.appended(offset, log.appendBatch(record.buffer(), record.index(), record.length(), queueNo, batch));
        bytes += record.length();
        idRangeHash = 0;
        for (int i = 0; i < batch.count(); i++) {
            staged.add(queueNo, batch.tagHash(i), offset + i);
        }
    }

    @Override
    public void messagesAppended(int queueNo, int tagHash, long firstOffset, int count) {
        if (appendedQueues.isEmpty() || appendedQueues.getInt(appendedQueues.size() - 1) != queueNo) {
            appendedQueues.addInt(queueNo);
        }
        waiters.messageAppended(
                queueNo, tagHash, firstOffset < state.producerTransactions().firstOpenOffset(queueNo));
        delayed.messageAppended(queueNo, nowMs);
        for (int i = 0; i < count; i++) {
            timed.messageAppended(queueNo, tagHash, firstOffset + i);
        }
        leases.messageAppended(queueNo);
        appendedMessages.lazySet(appendedMessages.getPlain() + count);
    }

    @Override
    public void move(EncodedMessage message, int queueNo) {
        requireUnfenced();
        long position = log.appendMoved(
                message.buffer(), message.index(), message.length(), queueNo, message.tagHash(), message.keyHashes());
        message.appended(message.queueOffset(), position);
        bytes += message.length();
    }

    @Override
    public void moveBatch(MessageRecord batch, BatchSummary summary, int queueNo) {
        requireUnfenced();
        var _ = log.appendMovedBatch(batch, queueNo, summary, FormerPosition.aliases(batch));
        bytes += batch.length();
    }

    @Override
    public void moveMarker(MovedMarker marker) {
        requireUnfenced();
        log.appendMovedMarker(marker);
        bytes += MovedMarker.BYTES;
    }

    @Override
    public void remove(Removal removal) {
        requireUnfenced();
        bytes += log.appendRemoval(removal);
    }

    @Override
    public long defaultRetentionMs() {
        return log.retention().ageMs();
    }

    @Override
    public void await(AwaitMessages waiter) {
        for (int i = 0; i < waiter.queueCount(); i++) {
            int queueNo = waiter.queueNo(i);
            long end = waiter.readsUncommitted() ? nextOffset(queueNo) : lastStableOffset(queueNo);
            if (!state.topics().isLive(queueNo) || end > waiter.offset(i)) {
                return;
            }
        }
        requireMemory(MemoryUse.WAITING, waiter.heapBytes());
        waiters.add(waiter);
        waiting = waiter;
    }

    @Override
    public void continueLater(Command command) {
        yielded.add(command);
        waiting = command;
    }

    @Override
    public void postpone(Command command) {
        waiting = command;
    }
}
