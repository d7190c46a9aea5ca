package io.ternmq.shard.state;

import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.shard.record.ProducerBatchStored;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer's epoch and latest batches in one partition. It is a view of a row of the
 * {@link ProducerTable}, and is valid until the table drops any state. Shard thread only.
 */
public final class ProducerState {
    /** What {@link #encode} writes for each batch. */
    static final int ENCODED_BATCH_BYTES = 2 * Long.BYTES;

    /** What {@link #encode} writes for a state with one batch. */
    static final int ENCODED_BYTES_MIN = 2 * Integer.BYTES + 2 * Long.BYTES + ENCODED_BATCH_BYTES;

    private final String topic;
    private final ProducerRows rows;
    private final int row;

    ProducerState(String topic, ProducerRows rows, int row) {
        this.topic = topic;
        this.rows = rows;
        this.row = row;
    }

    private ProducerBatches unpack() {
        return new ProducerBatches(rows, row);
    }

    public String topic() {
        return topic;
    }

    public long producerId() {
        return rows.get(row, ProducerRows.PRODUCER_ID);
    }

    public int epoch() {
        return unpack().epoch;
    }

    /** A checkpoint below feature level 5 does not store this, so its producers count as not transactional. */
    public boolean isTransactional() {
        return ProducerBatches.isTransactional(rows, row);
    }

    /** Returns when the producer last wrote. After a checkpoint below feature level 5, that is its last renewal. */
    public long writtenMs() {
        return unpack().writtenMs;
    }

    /** Returns the time from which the state expires: that of the last write, or of a later renewal. */
    public long renewedMs() {
        return ProducerBatches.renewedMs(rows, row);
    }

    /** Returns the heap that the batches before the newest one take. */
    long historyBytes() {
        byte[] history = rows.history(row);
        return history == null ? 0 : HeapBytes.ofProducerHistory(history.length);
    }

    public int nextSequence() {
        ProducerBatches batches = unpack();
        return (batches.firsts[0] + batches.counts[0]) & Integer.MAX_VALUE;
    }

    /** Returns its batches, oldest first, with the time of its last renewal. */
    public List<ProducerBatchStored> batches() {
        ProducerBatches batches = unpack();
        return IntStream.range(0, batches.size)
                .mapToObj(i -> batch(batches, batches.size - 1 - i))
                .toList();
    }

    public ProducerBatchStored last() {
        return batch(unpack(), 0);
    }

    /** Returns the stored batch that the given one repeats, or null. */
    public @Nullable ProducerBatchStored find(ProducerSequence sequence, int count) {
        ProducerBatches batches = unpack();
        int age = ageOf(batches, sequence, count);
        return age < 0 ? null : batch(batches, age);
    }

    /** Returns how many batches are newer than this one, or -1 if it is not stored. */
    private static int ageOf(ProducerBatches batches, ProducerSequence sequence, int count) {
        for (int age = 0; age < batches.size && sequence.epoch() == batches.epoch; age++) {
            if (batches.firsts[age] == sequence.first() && batches.counts[age] == count) {
                return age;
            }
        }
        return -1;
    }

    private ProducerBatchStored batch(ProducerBatches batches, int age) {
        return new ProducerBatchStored(
                topic,
                rows.queueNo(row),
                new ProducerSequence(producerId(), batches.epoch, batches.firsts[age]),
                batches.counts[age],
                batches.baseOffsets[age],
                batches.renewedMs);
    }

    /**
     * Makes the batch the newest one. If it is already stored, the record is a renewal and not a write.
     *
     * @param isFirst whether the row has just been added
     */
    void add(ProducerBatchStored batch, boolean isInTransaction, boolean isFirst) {
        ProducerBatches batches = isFirst ? new ProducerBatches() : unpack();
        int replacedAge = ageOf(batches, batch.sequence(), batch.count());
        if (replacedAge < 0) {
            boolean isSameEpoch = batches.epoch == batch.sequence().epoch();
            batches.size = isSameEpoch ? Math.min(batches.size + 1, ProducerBatches.COUNT_MAX) : 1;
            batches.epoch = batch.sequence().epoch();
            batches.writtenMs = batch.timeMs();
            batches.isTransactional = isInTransaction;
            replacedAge = batches.size - 1;
        }
        System.arraycopy(batches.firsts, 0, batches.firsts, 1, replacedAge);
        System.arraycopy(batches.counts, 0, batches.counts, 1, replacedAge);
        System.arraycopy(batches.baseOffsets, 0, batches.baseOffsets, 1, replacedAge);
        batches.firsts[0] = batch.sequence().first();
        batches.counts[0] = batch.count();
        batches.baseOffsets[0] = batch.baseOffset();
        batches.renewedMs = batch.timeMs();
        batches.store(rows, row);
    }

    /** Writes everything except the topic, the queue and the producer id. */
    void encode(RecordOutput out) {
        ProducerBatches batches = unpack();
        out.intValue(batches.epoch)
                .longValue(batches.renewedMs)
                .longValue((batches.writtenMs << 1) | (batches.isTransactional ? 1 : 0))
                .intValue(batches.size);
        for (int age = 0; age < batches.size; age++) {
            out.longValue(((long) batches.firsts[age] << Integer.SIZE) | Integer.toUnsignedLong(batches.counts[age]))
                    .longValue(batches.baseOffsets[age]);
        }
    }

    void decode(RecordInput in) {
        var batches = new ProducerBatches();
        batches.epoch = in.intValue();
        batches.renewedMs = in.longValue();
        long written = in.longValue();
        batches.writtenMs = written >> 1;
        batches.isTransactional = (written & 1) != 0;
        batches.size = in.intValue();
        if (batches.size < 1 || batches.size > ProducerBatches.COUNT_MAX) {
            throw new IllegalArgumentException(
                    "batches of a producer: " + batches.size + " (expected: 1.." + ProducerBatches.COUNT_MAX + ")");
        }
        for (int age = 0; age < batches.size; age++) {
            long sequences = in.longValue();
            batches.firsts[age] = (int) (sequences >> Integer.SIZE);
            batches.counts[age] = (int) sequences;
            batches.baseOffsets[age] = in.longValue();
        }
        batches.store(rows, row);
    }
}
