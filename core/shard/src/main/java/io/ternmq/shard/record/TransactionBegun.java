package io.ternmq.shard.record;

import io.ternmq.protocol.send.ProducerTransaction;

/** The shard accepts the transaction's batches from here on. */
public record TransactionBegun(ProducerTransaction transaction) implements TransactionChange {
    public static final int KIND = 35;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(transaction.transactionalId()).longValue(transaction.producerId());
        out.intValue(transaction.epoch()).longValue(transaction.number()).longValue(transaction.startMs());
    }

    public static TransactionBegun decode(RecordInput in) {
        return new TransactionBegun(
                new ProducerTransaction(in.string(), in.longValue(), in.intValue(), in.longValue(), in.longValue()));
    }
}
