package io.ternmq.protocol.message;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Receives the records of a read. */
@FunctionalInterface
public interface RecordSink {
    /** A result of {@link #acceptBatch}. */
    int FULL = -1;

    /**
     * @param buffer holds the record; valid only during the call
     * @param offset its queue offset
     * @return false to stop without consuming this record
     */
    boolean accept(DirectBuffer buffer, int index, int length, long offset);

    /**
     * Returns whether the read should pass over a message without fetching it. It may be asked repeatedly and ahead of
     * the delivery. A sink that skips messages must not take batches.
     */
    default boolean skips(long offset) {
        return false;
    }

    /** Returns whether the sink wants {@link #acceptBatch} to be called. */
    default boolean takesBatches() {
        return false;
    }

    /** Returns whether to offer a batch of which the read covers {@code count} messages. Declining spares reading it. */
    default boolean wantsBatch(int count, int batchCount, int batchBytes, int meanMessageBytes) {
        return true;
    }

    /**
     * Offers a {@link io.ternmq.protocol.batch.StoredBatch}, still compressed, of which no message has been deleted.
     *
     * @param batch valid only during the call
     * @param offset the first offset to read, which may lie within the batch
     * @param countLeft how many more messages the read asks for; the sink may take the rest of the batch anyway
     * @return the number of messages consumed; 0 to get them singly; {@link #FULL} to stop without consuming any
     */
    default int acceptBatch(MessageRecord batch, long offset, int countLeft) {
        return 0;
    }

    /** Returns false if {@link #acceptBatch} would return {@link #FULL} for this size, which spares reading the batch. */
    default boolean hasRoomForBatch(int bytes) {
        return true;
    }

    /**
     * Returns the direct memory in which {@link #acceptBatch} would put a batch of this size, so that the log can read
     * and verify it there; null to get it in the reader's buffer. Only a batch that is then accepted occupies it.
     */
    default @Nullable ByteBuffer spaceForBatch(int bytes) {
        return null;
    }

    /** Announces that the next record is the base of a stored batch, whose deltas {@link #tryCopy} will offer. */
    default void beginBatch() {}

    /**
     * Offers a message as it is stored, which spares expanding it. If the sink declines, {@link #accept} follows.
     *
     * @param delta valid only during the call
     * @param length the size of the full record
     * @return whether the sink has consumed the message
     */
    default boolean tryCopy(DeltaRecord delta, long basePosition, int length, long offset) {
        return false;
    }

    /** Returns the total number of bytes saved by writing the accepted records in a shorter form. */
    default int savedBytes() {
        return 0;
    }
}
