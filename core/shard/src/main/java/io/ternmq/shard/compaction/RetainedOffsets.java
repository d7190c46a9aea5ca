package io.ternmq.shard.compaction;

import io.ternmq.protocol.codec.Varints;
import java.util.Arrays;

/**
 * A compact, bounded list of the (queue, offset) pairs of the messages that compaction must copy to the end of the
 * log. One thread writes the list, and afterwards one thread reads it.
 *
 * <p>Offsets ascend within a queue and are stored as varint deltas of at least 1. The value 0 starts a new queue and
 * is followed by the queue number. The first delta of a queue is relative to offset -1.
 */
final class RetainedOffsets {
    private static final int INITIAL_BYTES = 256;

    private final int bytesMax;
    private byte[] bytes = new byte[INITIAL_BYTES];
    private int length;
    private int next;
    private int queueNo = -1;
    private long offset = -1;

    RetainedOffsets(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns false if the list is full. */
    boolean add(int newQueueNo, long newOffset) {
        if (length > bytesMax - 3 * Varints.BYTES_MAX) {
            return false;
        }
        if (bytes.length - length < 3 * Varints.BYTES_MAX) {
            bytes = Arrays.copyOf(bytes, Math.min(bytesMax, bytes.length * 2));
        }
        if (newQueueNo != queueNo) {
            writeVarLong(0);
            writeVarLong(newQueueNo);
            queueNo = newQueueNo;
            offset = -1;
        }
        writeVarLong(newOffset - offset);
        offset = newOffset;
        return true;
    }

    private void writeVarLong(long number) {
        length = Varints.write(bytes, length, number);
    }

    /** Ends writing; the next {@link #advance} moves to the first entry. */
    void rewind() {
        next = 0;
        queueNo = -1;
        offset = -1;
    }

    /** Moves to the next entry, or returns false at the end. */
    boolean advance() {
        if (next == length) {
            return false;
        }
        long number = readVarLong();
        if (number == 0) {
            queueNo = (int) readVarLong();
            offset = -1;
            number = readVarLong();
        }
        offset += number;
        return true;
    }

    private long readVarLong() {
        int start = next;
        next = Varints.end(bytes, start, length, Varints.BYTES_MAX);
        return Varints.read(bytes, start, next);
    }

    int queueNo() {
        return queueNo;
    }

    long offset() {
        return offset;
    }
}
