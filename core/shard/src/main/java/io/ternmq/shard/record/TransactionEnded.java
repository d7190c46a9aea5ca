package io.ternmq.shard.record;

/**
 * The outcome of a transaction, whose markers are in the same log entry.
 *
 * @param decisionPosition where the coordinator's log has the decision; {@link #NO_DECISION} if it has none
 */
public record TransactionEnded(long producerId, long number, boolean isCommit, long decisionPosition)
        implements TransactionChange {
    public static final int KIND = 37;
    public static final long NO_DECISION = -1;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(producerId).longValue(number).bool(isCommit).longValue(decisionPosition);
    }

    public static TransactionEnded decode(RecordInput in) {
        return new TransactionEnded(in.longValue(), in.longValue(), in.bool(), in.longValue());
    }
}
