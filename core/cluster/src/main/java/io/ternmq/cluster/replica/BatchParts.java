package io.ternmq.cluster.replica;

import io.ternmq.cluster.replica.EventQueue.Applied;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a large batch into consecutive Raft entries and reassembles them, so that inter-node buffers can be smaller
 * than the largest command. Each part starts with 8 bytes that hold the term of the leader that created the batch. The
 * highest bit of that value means that more parts follow, and the next bit means that this part continues a previous
 * part. {@link #join} is confined to the Ratis apply thread.
 */
public final class BatchParts {
    private static final long MORE_FOLLOW = 1L << 63;
    private static final long CONTINUES = 1L << 62;
    private static final long TERM = CONTINUES - 1;

    private final List<byte[]> parts = new ArrayList<>();
    private long partsTerm;

    /** Returns whether a Raft entry that starts with these 8 bytes holds only a part of a batch. */
    static boolean isPart(long header) {
        return (header & (CONTINUES | MORE_FOLLOW)) != 0;
    }

    /** Returns whether a Raft entry's data continues the batch of the entry before it. */
    public static boolean isContinuation(byte[] part) {
        return (ByteBuffer.wrap(part).getLong() & CONTINUES) != 0;
    }

    /**
     * Splits a batch into parts.
     *
     * @param batch the term followed by the payload
     * @param partBytesMax maximum payload size of a part
     */
    static List<byte[]> split(byte[] batch, int partBytesMax) {
        int contentBytes = batch.length - Replica.FRAME_HEADER_BYTES;
        if (contentBytes <= partBytesMax) {
            return List.of(batch);
        }
        long term = ByteBuffer.wrap(batch).getLong();
        List<byte[]> parts = new ArrayList<>();
        for (int done = 0; done < contentBytes; done += partBytesMax) {
            int bytes = Math.min(partBytesMax, contentBytes - done);
            long before = done == 0 ? 0 : CONTINUES;
            long after = done + bytes == contentBytes ? 0 : MORE_FOLLOW;
            parts.add(ByteBuffer.allocate(Replica.FRAME_HEADER_BYTES + bytes)
                    .putLong(term | before | after)
                    .put(batch, Replica.FRAME_HEADER_BYTES + done, bytes)
                    .array());
        }
        return Collections.unmodifiableList(parts);
    }

    /**
     * Consumes the next committed Raft entry.
     *
     * @param term the term of the Raft entry
     * @return the batch that this part completes; null if parts are still missing, or were lost in a leader change
     */
    @Nullable
    public Applied join(long term, long index, byte[] part) {
        long header = ByteBuffer.wrap(part).getLong();
        boolean isLate = (header & TERM) != term;
        if (!isPart(header)) {
            if (!isLate) {
                parts.clear();
            }
            return isLate && !parts.isEmpty() ? null : new Applied(term, index, part);
        }
        if (isLate) {
            return null;
        }
        if ((header & CONTINUES) == 0) {
            parts.clear();
            partsTerm = term;
        } else if (parts.isEmpty() || partsTerm != term) {
            throw new IllegalStateException("batch " + index + " continues a batch whose first part is missing");
        }
        parts.add(part);
        return (header & MORE_FOLLOW) == 0 ? new Applied(term, index, joined(term)) : null;
    }

    private byte[] joined(long term) {
        int bytes = Replica.FRAME_HEADER_BYTES;
        for (byte[] part : parts) {
            bytes += part.length - Replica.FRAME_HEADER_BYTES;
        }
        ByteBuffer batch = ByteBuffer.allocate(bytes).putLong(term);
        for (byte[] part : parts) {
            batch.put(part, Replica.FRAME_HEADER_BYTES, part.length - Replica.FRAME_HEADER_BYTES);
        }
        parts.clear();
        return batch.array();
    }
}
