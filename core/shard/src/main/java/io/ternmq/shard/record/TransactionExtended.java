package io.ternmq.shard.record;

/** The messages that follow in the same log entry belong to the producer's open transaction. */
public record TransactionExtended(long producerId, String topic, int queueId, int queueNo, long firstOffset, int count)
        implements TransactionChange {
    public static final int KIND = 36;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(producerId).string(topic).intValue(queueId).intValue(queueNo);
        out.longValue(firstOffset).intValue(count);
    }

    public static TransactionExtended decode(RecordInput in) {
        return new TransactionExtended(
                in.longValue(), in.string(), in.intValue(), in.intValue(), in.longValue(), in.intValue());
    }
}
