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
    /** Kafka's clients have at most this many batches in flight. */
    private static final int BATCHES_MAX = 5;

    /** The most that {@link #encode} writes. */
    static final int ENCODED_BYTES_MAX = 2 * Integer.BYTES + 2 * Long.BYTES + BATCHES_MAX * 2 * Long.BYTES;

    // The columns after the key of the row.
    private static final int RENEWED_MS = 2;

    /** The time of the last write, shifted left by one, and in the lowest bit whether it was part of a transaction. */
    private static final int WRITTEN = 3;

    /** Each batch's first sequence number and message count, newest first; 0 where there is no batch. */
    private static final int SEQUENCES = 4;

    private static final int BASE_OFFSETS = SEQUENCES + BATCHES_MAX;

    private final ProducerRows rows;
    private final int row;

    ProducerState(ProducerRows rows, int row) {
        this.rows = rows;
        this.row = row;
    }

    public String topic() {
        return rows.topic(row);
    }

    public long producerId() {
        return rows.get(row, ProducerRows.PRODUCER_ID);
    }

    public int epoch() {
        return (int) rows.get(row, ProducerRows.QUEUE_NO_AND_EPOCH);
    }

    /** A checkpoint below feature level 5 does not store this, so its producers count as not transactional. */
    public boolean isTransactional() {
        return (rows.get(row, WRITTEN) & 1) != 0;
    }

    /** Returns when the producer last wrote. After a checkpoint below feature level 5, that is its last renewal. */
    public long writtenMs() {
        return rows.get(row, WRITTEN) >> 1;
    }

    /** Returns the time from which the state expires: that of the last write, or of a later renewal. */
    public long renewedMs() {
        return rows.get(row, RENEWED_MS);
    }

    public int nextSequence() {
        long last = rows.get(row, SEQUENCES);
        return ((int) (last >> Integer.SIZE) + (int) last) & Integer.MAX_VALUE;
    }

    /** Returns its batches, oldest first, with the time of its last renewal. */
    public List<ProducerBatchStored> batches() {
        int count = batchCount();
        return IntStream.range(0, count).mapToObj(i -> batch(count - 1 - i)).toList();
    }

    public ProducerBatchStored last() {
        return batch(0);
    }

    /** Returns the stored batch that the given one repeats, or null. */
    public @Nullable ProducerBatchStored find(ProducerSequence sequence, int count) {
        int age = ageOf(sequence, count);
        return age < 0 ? null : batch(age);
    }

    /** Returns how many batches are newer than this one, or -1 if it is not stored. */
    private int ageOf(ProducerSequence sequence, int count) {
        for (int age = 0; age < BATCHES_MAX && sequence.epoch() == epoch(); age++) {
            if (count > 0 && rows.get(row, SEQUENCES + age) == pair(sequence.first(), count)) {
                return age;
            }
        }
        return -1;
    }

    private int batchCount() {
        int count = 1;
        while (count < BATCHES_MAX && rows.get(row, SEQUENCES + count) != 0) {
            count++;
        }
        return count;
    }

    private ProducerBatchStored batch(int age) {
        long sequences = rows.get(row, SEQUENCES + age);
        return new ProducerBatchStored(
                topic(),
                rows.queueNo(row),
                new ProducerSequence(producerId(), epoch(), (int) (sequences >> Integer.SIZE)),
                (int) sequences,
                rows.get(row, BASE_OFFSETS + age),
                renewedMs());
    }

    /** Makes the batch the newest one. If it is already stored, the record is a renewal and not a write. */
    void add(ProducerBatchStored batch, boolean isInTransaction) {
        int knownAge = ageOf(batch.sequence(), batch.count());
        if (knownAge < 0) {
            rows.set(row, WRITTEN, (batch.timeMs() << 1) | (isInTransaction ? 1 : 0));
        }
        boolean isSameEpoch = epoch() == batch.sequence().epoch();
        for (int age = knownAge < 0 ? BATCHES_MAX - 1 : knownAge; age > 0; age--) {
            rows.set(row, SEQUENCES + age, isSameEpoch ? rows.get(row, SEQUENCES + age - 1) : 0);
            rows.set(row, BASE_OFFSETS + age, rows.get(row, BASE_OFFSETS + age - 1));
        }
        setEpoch(batch.sequence().epoch());
        rows.set(row, SEQUENCES, pair(batch.sequence().first(), batch.count()));
        rows.set(row, BASE_OFFSETS, batch.baseOffset());
        rows.set(row, RENEWED_MS, batch.timeMs());
    }

    private void setEpoch(int epoch) {
        rows.set(row, ProducerRows.QUEUE_NO_AND_EPOCH, pair(rows.queueNo(row), epoch));
    }

    private static long pair(int high, int low) {
        return ((long) high << Integer.SIZE) | Integer.toUnsignedLong(low);
    }

    /** Writes everything except the topic, the queue and the producer id. */
    void encode(RecordOutput out) {
        int count = batchCount();
        out.intValue(epoch())
                .longValue(renewedMs())
                .longValue(rows.get(row, WRITTEN))
                .intValue(count);
        for (int age = 0; age < count; age++) {
            out.longValue(rows.get(row, SEQUENCES + age)).longValue(rows.get(row, BASE_OFFSETS + age));
        }
    }

    void decode(RecordInput in) {
        setEpoch(in.intValue());
        rows.set(row, RENEWED_MS, in.longValue());
        rows.set(row, WRITTEN, in.longValue());
        int count = in.intValue();
        if (count < 1 || count > BATCHES_MAX) {
            throw new IllegalArgumentException(
                    "batches of a producer: " + count + " (expected: 1.." + BATCHES_MAX + ")");
        }
        for (int age = 0; age < count; age++) {
            rows.set(row, SEQUENCES + age, in.longValue());
            rows.set(row, BASE_OFFSETS + age, in.longValue());
        }
    }
}
