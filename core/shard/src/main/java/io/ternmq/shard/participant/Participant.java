package io.ternmq.shard.participant;

import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.index.Marker;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.TransactionBegun;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.state.OpenTransaction;
import io.ternmq.shard.state.ProducerTransactions;

/** A shard's steps in the two-phase commit of a Kafka producer's transaction. Shard thread only. */
public final class Participant {
    /** The most partitions of a transaction in one shard, whose markers must fit into one command. */
    public static final int PARTITIONS_MAX = 20_000;

    private Participant() {}

    /**
     * Lets the shard accept the transaction's batches, unless it does so already. An earlier transaction of the producer
     * can only have been opened by a delayed request, and is aborted. The command must append no message.
     *
     * @throws RejectedException if a later one is open, or memory or disk space is short
     */
    public static void begin(Decision decision, ProducerTransaction transaction) {
        OpenTransaction open = decision.state().producerTransactions().get(transaction.producerId());
        if (open != null) {
            long number = open.transaction().number();
            if (number == transaction.number()) {
                return;
            }
            if (number > transaction.number()) {
                throw new RejectedException(
                        ErrorCode.STALE_EPOCH,
                        "transaction number: " + transaction.number() + " (expected: at least " + number + ")");
            }
            var _ = end(decision, transaction.producerId(), number, false, TransactionEnded.NO_DECISION);
        }
        decision.requireSpace(Decision.RECORDS_BYTES);
        decision.requireMemory(MemoryUse.TRANSACTIONS, ProducerTransactions.ENTRY_BYTES);
        decision.append(new TransactionBegun(transaction));
    }

    /** @throws RejectedException unless the producer may add a batch to the queue */
    public static void requireOpen(Decision decision, ProducerSequence producer, int queueNo) {
        OpenTransaction open = decision.state().producerTransactions().get(producer.producerId());
        if (open == null || open.transaction().epoch() < producer.epoch()) {
            throw new RejectedException(
                    ErrorCode.NO_TRANSACTION,
                    "producer " + producer.producerId() + " has no open transaction with the epoch "
                            + producer.epoch());
        }
        if (open.transaction().epoch() > producer.epoch()) {
            throw new RejectedException(
                    ErrorCode.STALE_EPOCH,
                    "producer epoch: " + producer.epoch() + " (expected: "
                            + open.transaction().epoch() + ")");
        }
        if (open.partition(queueNo) == null && open.partitions().size() == PARTITIONS_MAX) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "partitions of a transaction in one shard: " + (PARTITIONS_MAX + 1) + " (expected: at most "
                            + PARTITIONS_MAX + ")");
        }
        decision.requireMemory(MemoryUse.TRANSACTIONS, ProducerTransactions.ENTRY_BYTES);
    }

    /**
     * Commits or aborts a transaction, and returns whether it was open. The command must append no message.
     *
     * @throws RejectedException if even the disk's reserve is used up
     */
    public static boolean end(
            Decision decision, long producerId, long number, boolean isCommit, long decisionPosition) {
        OpenTransaction open = decision.state().producerTransactions().get(producerId);
        if (open == null || open.transaction().number() != number) {
            return false;
        }
        decision.requireSpace(
                Decision.RECORDS_BYTES + (long) open.partitions().size() * CommandLimits.controlBytes(Marker.BYTES));
        decision.append(new TransactionEnded(producerId, number, isCommit, decisionPosition));
        for (OpenTransaction.Partition partition : open.partitions()) {
            decision.appendMarker(partition.queueNo());
        }
        return true;
    }
}
