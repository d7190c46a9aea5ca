package io.ternmq.shard.record;

import io.ternmq.protocol.send.ProducerSequence;

/**
 * Records an idempotent producer's batch, whose messages are in the same log entry. A repetition of the record with
 * a later time renews the producer's state.
 *
 * @param baseOffset the offset in the response to this batch, and to any retry of it
 */
public record ProducerBatchStored(
        String topic, int queueNo, ProducerSequence sequence, int count, long baseOffset, long timeMs)
        implements ProducerChange {
    static final int KIND = 31;

    public ProducerBatchStored at(long otherTimeMs) {
        return new ProducerBatchStored(topic, queueNo, sequence, count, baseOffset, otherTimeMs);
    }

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(topic).intValue(queueNo);
        out.longValue(sequence.producerId()).intValue(sequence.epoch()).intValue(sequence.first());
        out.intValue(count).longValue(baseOffset).longValue(timeMs);
    }

    public static ProducerBatchStored decode(RecordInput in) {
        return new ProducerBatchStored(
                in.string(),
                in.intValue(),
                new ProducerSequence(in.longValue(), in.intValue(), in.intValue()),
                in.intValue(),
                in.longValue(),
                in.longValue());
    }
}
