package io.ternmq.shard.state;

import static io.ternmq.shard.state.ProducerRows.QUEUE_NO_AND_SEQUENCE;

import io.ternmq.protocol.codec.Varints;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * A producer's state in one partition, unpacked from its row of {@link ProducerRows}. Most pairs of a large table
 * belong to short-lived producers that sent one batch, so a row holds only the newest batch. The rest is in the row's
 * history, which such a pair lacks. The sizes are in bits:
 *
 * <pre>
 *   row      producer id 64 | queue number 32, first sequence number 32 | renewal time 47, transactional 1, epoch 16 |
 *            base offset 48, count 16 | time from the write to the renewal 32
 *   history  older batches 7, wide 1 | if wide: epoch, count, base offset and write time | for each older batch:
 *            count and whether a gap follows, gap in the sequence numbers, gap in the offsets
 * </pre>
 *
 * A history's numbers have variable lengths. It is wide if a value does not fit into its place in the row.
 */
final class ProducerBatches {
    /** Kafka's clients have at most this many batches in flight. */
    static final int COUNT_MAX = 5;

    private static final int TIME_AND_EPOCH = 2;
    private static final int OFFSET_AND_COUNT = 3;
    private static final int LOW_BITS = 16;
    private static final int LOW_MASK = (1 << LOW_BITS) - 1;

    /** Enough for four batches of thousands of messages, with a million messages of other producers between them. */
    static final int HISTORY_BYTES_MIN = 24;

    private static final int VARINT_BYTES_MAX = 10;
    private static final int HISTORY_BYTES_MAX = 1 + (4 + 3 * (COUNT_MAX - 1)) * VARINT_BYTES_MAX;

    int epoch;
    boolean isTransactional;
    long writtenMs;
    long renewedMs;

    /** The number of batches. The arrays have the newest one first. */
    int size;

    final int[] firsts = new int[COUNT_MAX];
    final int[] counts = new int[COUNT_MAX];
    final long[] baseOffsets = new long[COUNT_MAX];

    /** Creates a state without batches. */
    ProducerBatches() {}

    ProducerBatches(ProducerRows rows, int row) {
        epoch = (int) rows.get(row, TIME_AND_EPOCH) & LOW_MASK;
        isTransactional = isTransactional(rows, row);
        renewedMs = renewedMs(rows, row);
        writtenMs = renewedMs - rows.renewalDelayMs(row);
        firsts[0] = (int) rows.get(row, QUEUE_NO_AND_SEQUENCE);
        counts[0] = (int) rows.get(row, OFFSET_AND_COUNT) & LOW_MASK;
        baseOffsets[0] = rows.get(row, OFFSET_AND_COUNT) >> LOW_BITS;
        size = 1;
        byte[] history = rows.history(row);
        if (history != null) {
            read(ByteBuffer.wrap(history));
        }
    }

    static long renewedMs(ProducerRows rows, int row) {
        return rows.get(row, TIME_AND_EPOCH) >> (LOW_BITS + 1);
    }

    static boolean isTransactional(ProducerRows rows, int row) {
        return (rows.get(row, TIME_AND_EPOCH) & (1 << LOW_BITS)) != 0;
    }

    private void read(ByteBuffer history) {
        int header = history.get();
        size += header >> 1;
        if ((header & 1) != 0) {
            epoch = (int) getVarint(history);
            counts[0] = (int) getVarint(history);
            baseOffsets[0] = getVarint(history);
            writtenMs = getVarint(history);
        }
        for (int age = 1; age < size; age++) {
            long countAndFlag = getVarint(history);
            counts[age] = (int) (countAndFlag >> 1);
            firsts[age] = firsts[age - 1] - counts[age] - ((countAndFlag & 1) == 0 ? 0 : (int) getVarint(history));
            baseOffsets[age] = baseOffsets[age - 1] - counts[age] - getVarint(history);
        }
    }

    void store(ProducerRows rows, int row) {
        long delayMs = renewedMs - writtenMs;
        rows.set(
                row,
                QUEUE_NO_AND_SEQUENCE,
                ((long) rows.queueNo(row) << Integer.SIZE) | Integer.toUnsignedLong(firsts[0]));
        rows.set(row, TIME_AND_EPOCH, pack((renewedMs << 1) | (isTransactional ? 1 : 0), epoch));
        rows.set(row, OFFSET_AND_COUNT, pack(baseOffsets[0], counts[0]));
        rows.setRenewalDelayMs(row, (int) delayMs);
        boolean isWide = ((epoch | counts[0]) & ~LOW_MASK) != 0
                || (baseOffsets[0] << LOW_BITS) >> LOW_BITS != baseOffsets[0]
                || (int) delayMs != delayMs;
        rows.setHistory(row, size == 1 && !isWide ? null : history(isWide, rows.history(row)));
    }

    private static long pack(long high, int low) {
        return (high << LOW_BITS) | (low & LOW_MASK);
    }

    /** @param previous is reused if it has the right size, so that a busy producer leaves no long-lived garbage */
    private byte[] history(boolean isWide, byte @Nullable [] previous) {
        ByteBuffer out = ByteBuffer.allocate(HISTORY_BYTES_MAX);
        out.put((byte) (((size - 1) << 1) | (isWide ? 1 : 0)));
        if (isWide) {
            putVarint(out, epoch);
            putVarint(out, counts[0]);
            putVarint(out, baseOffsets[0]);
            putVarint(out, writtenMs);
        }
        for (int age = 1; age < size; age++) {
            int sequenceGap = firsts[age - 1] - counts[age] - firsts[age];
            putVarint(out, ((long) counts[age] << 1) | (sequenceGap == 0 ? 0 : 1));
            if (sequenceGap != 0) {
                putVarint(out, sequenceGap);
            }
            putVarint(out, baseOffsets[age - 1] - counts[age] - baseOffsets[age]);
        }
        int length = Math.max(HISTORY_BYTES_MIN, BitUtil.align(out.position(), Long.BYTES));
        byte[] history = previous != null && previous.length == length ? previous : new byte[length];
        out.get(0, history, 0, out.position());
        return history;
    }

    private static void putVarint(ByteBuffer out, long value) {
        Varints.write(next -> out.put((byte) next), Varints.zigzag(value));
    }

    private static long getVarint(ByteBuffer in) {
        return Varints.unzigzag(Varints.read(in::get));
    }
}
