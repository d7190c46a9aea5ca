package io.ternmq.shard.state;

import io.ternmq.log.index.OffsetRanges;
import io.ternmq.log.index.OpenRecords;
import io.ternmq.log.index.QueueTransactions;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.TransactionBegun;
import io.ternmq.shard.record.TransactionChange;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.record.TransactionExtended;
import io.ternmq.shard.state.OpenTransaction.Partition;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The open transactions of Kafka's producers, and the offsets of aborted messages. Readers learn of new messages of a
 * transaction at once, and of its end only by {@link #release}. Shard thread only.
 */
public final class ProducerTransactions {
    /** Beyond this many ranges of aborted offsets, the shard removes the oldest ones from the index. */
    public static final int ABORTED_RANGES_MAX = 16_384;

    /** The estimated heap size of a transaction, or of one of its partitions, without names and offsets. */
    public static final int ENTRY_BYTES = 256;

    private final StateEffects effects;
    private final Map<Long, OpenTransaction> open = new LinkedHashMap<>();
    private final Map<Integer, QueueTransactions> queues = new TreeMap<>();

    /** The queue numbers of the messages whose transactions have ended since the last {@link #release}. */
    private final Map<OpenRecords, Integer> ended = new LinkedHashMap<>();

    private long openBytes;
    private int abortedRangeCount;
    private boolean isPruneDue;

    ProducerTransactions(StateEffects effects) {
        this.effects = effects;
    }

    public @Nullable OpenTransaction get(long producerId) {
        return open.get(producerId);
    }

    /** Returns a view of the open transactions, oldest first. */
    public Collection<OpenTransaction> all() {
        return Collections.unmodifiableCollection(open.values());
    }

    /** Returns the queue's first open offset as of the next commit, or {@link Long#MAX_VALUE}. */
    public long firstOpenOffset(int queueNo) {
        if (!open.isEmpty()) {
            for (OpenRecords records : of(queueNo).open()) {
                if (!ended.containsKey(records)) {
                    return records.firstOffset();
                }
            }
        }
        return Long.MAX_VALUE;
    }

    /** Returns the position from which open transactions hide messages, or {@link Long#MAX_VALUE}. */
    public long heldPosition() {
        long position = Long.MAX_VALUE;
        for (QueueTransactions queue : queues.values()) {
            position = Math.min(position, queue.firstOpenPosition());
        }
        return position;
    }

    public int abortedRangeCount() {
        return abortedRangeCount;
    }

    /** Returns the aborted offsets of the queues that have any, by queue number. */
    public Map<Integer, OffsetRanges> aborted() {
        Map<Integer, OffsetRanges> aborted = new TreeMap<>();
        for (Map.Entry<Integer, QueueTransactions> queue : queues.entrySet()) {
            if (queue.getValue().aborted().count() > 0) {
                aborted.put(queue.getKey(), queue.getValue().aborted());
            }
        }
        return aborted;
    }

    long heapBytes() {
        return openBytes + (long) OffsetRanges.RANGE_BYTES * abortedRangeCount;
    }

    private static long heapBytes(ProducerTransaction transaction) {
        return ENTRY_BYTES + 2L * transaction.transactionalId().length();
    }

    private static long heapBytes(Partition partition) {
        return ENTRY_BYTES
                + partition.topic().length()
                + (long) OffsetRanges.RANGE_BYTES
                        * partition.records().offsets().count();
    }

    /** If corruption has destroyed the beginning or the end of a transaction, its messages count as aborted. */
    void apply(TransactionChange change, long position) {
        if (change instanceof TransactionBegun begun) {
            end(begun.transaction().producerId(), false);
            var _ = begin(begun.transaction());
        } else if (change instanceof TransactionExtended batch) {
            extend(batch, position);
        } else if (change instanceof TransactionEnded outcome) {
            OpenTransaction current = get(outcome.producerId());
            end(
                    outcome.producerId(),
                    outcome.isCommit()
                            && current != null
                            && current.transaction().number() == outcome.number());
        }
    }

    private OpenTransaction begin(ProducerTransaction transaction) {
        var begun = new OpenTransaction(transaction);
        open.put(transaction.producerId(), begun);
        openBytes += heapBytes(transaction);
        return begun;
    }

    private void extend(TransactionExtended batch, long position) {
        OpenTransaction transaction = get(batch.producerId());
        Partition known = transaction == null ? null : transaction.partition(batch.queueNo());
        if (known != null) {
            openBytes -= heapBytes(known);
            known.records().add(batch.firstOffset(), batch.count());
            openBytes += heapBytes(known);
            return;
        }
        OffsetRanges offsets = OffsetRanges.EMPTY.with(batch.firstOffset(), batch.firstOffset() + batch.count());
        if (transaction == null) {
            abort(batch.queueNo(), offsets);
        } else {
            add(
                    transaction,
                    new Partition(batch.topic(), batch.queueId(), batch.queueNo(), new OpenRecords(position, offsets)));
        }
    }

    private void add(OpenTransaction transaction, Partition partition) {
        transaction.byQueueNo.put(partition.queueNo(), partition);
        openBytes += heapBytes(partition);
        set(partition.queueNo(), of(partition.queueNo()).with(partition.records()));
    }

    private void end(long producerId, boolean isCommit) {
        OpenTransaction transaction = open.remove(producerId);
        if (transaction == null) {
            return;
        }
        openBytes -= heapBytes(transaction.transaction());
        for (Partition partition : transaction.partitions()) {
            openBytes -= heapBytes(partition);
            ended.put(partition.records(), partition.queueNo());
            if (!isCommit) {
                abort(partition.queueNo(), partition.records().offsets());
            }
        }
    }

    private void abort(int queueNo, OffsetRanges offsets) {
        QueueTransactions queue = of(queueNo);
        set(queueNo, queue.withAborted(queue.aborted().union(offsets)));
        isPruneDue |= abortedRangeCount > ABORTED_RANGES_MAX;
    }

    /** Lets readers pass the transactions that have ended. Call once their records are committed. */
    public void release() {
        if (!ended.isEmpty()) {
            ended.forEach((records, queueNo) -> {
                if (queues.containsKey(queueNo)) {
                    set(queueNo, of(queueNo).without(records));
                }
            });
            ended.clear();
        }
    }

    void onLogTrimmed() {
        isPruneDue = abortedRangeCount > 0;
    }

    void publish() {
        release();
        if (isPruneDue) {
            prune();
        }
    }

    /** Drops the aborted offsets that have left this replica's index. No reader notices, so it needs no record. */
    public void prune() {
        isPruneDue = false;
        aborted().forEach((queueNo, offsets) -> {
            long first = effects.firstAborted(queueNo);
            if (first > offsets.first(0)) {
                set(queueNo, of(queueNo).withAborted(offsets.from(first)));
            }
        });
    }

    void dropQueues(int[] queueNos) {
        for (int queueNo : queueNos) {
            if (!of(queueNo).open().isEmpty()) {
                for (OpenTransaction transaction : open.values()) {
                    Partition dropped = transaction.byQueueNo.remove(queueNo);
                    openBytes -= dropped == null ? 0 : heapBytes(dropped);
                }
            }
            set(queueNo, QueueTransactions.NONE);
            queues.remove(queueNo);
        }
    }

    private QueueTransactions of(int queueNo) {
        return queues.getOrDefault(queueNo, QueueTransactions.NONE);
    }

    private void set(int queueNo, QueueTransactions current) {
        abortedRangeCount += current.aborted().count() - of(queueNo).aborted().count();
        queues.put(queueNo, current);
        effects.setTransactions(queueNo, current);
    }

    /** Writes nothing if there is no state. */
    void write(RecordOutput out) {
        if (open.isEmpty() && abortedRangeCount == 0) {
            return;
        }
        out.intValue(open.size());
        for (OpenTransaction transaction : open.values()) {
            new TransactionBegun(transaction.transaction()).encode(out);
            out.intValue(transaction.partitions().size());
            for (Partition partition : transaction.partitions()) {
                out.string(partition.topic()).intValue(partition.queueId()).intValue(partition.queueNo());
                write(
                        partition.records().offsets(),
                        out.longValue(partition.records().position()));
            }
        }
        Map<Integer, OffsetRanges> aborted = aborted();
        out.intValue(aborted.size());
        aborted.forEach((queueNo, offsets) -> write(offsets, out.intValue(queueNo)));
    }

    private static void write(OffsetRanges offsets, RecordOutput out) {
        out.intValue(offsets.count());
        for (int i = 0; i < offsets.count(); i++) {
            out.longValue(offsets.first(i)).longValue(offsets.end(i));
        }
    }

    void restore(RecordInput in) {
        for (int left = in.count(1); left > 0; left--) {
            OpenTransaction transaction = begin(TransactionBegun.decode(in).transaction());
            for (int partitions = in.count(1); partitions > 0; partitions--) {
                add(
                        transaction,
                        new Partition(
                                in.string(),
                                in.intValue(),
                                in.intValue(),
                                new OpenRecords(in.longValue(), readOffsets(in))));
            }
        }
        for (int left = in.count(1); left > 0; left--) {
            abort(in.intValue(), readOffsets(in));
        }
    }

    private static OffsetRanges readOffsets(RecordInput in) {
        OffsetRanges offsets = OffsetRanges.EMPTY;
        for (int left = in.count(2 * Long.BYTES); left > 0; left--) {
            offsets = offsets.with(in.longValue(), in.longValue());
        }
        return offsets;
    }
}
