package io.ternmq.cluster.replica;

import io.ternmq.log.entry.EntryLayout;
import java.nio.ByteBuffer;

/** The part of the commit log that a batch holds. The positions are in bytes, and the end is exclusive. */
public record BatchRange(long logId, long beginPosition, long endPosition) {
    /** Returns whether applying a whole batch with this Raft term appends to the log. */
    public static boolean hasEntries(long term, byte[] frame) {
        return ByteBuffer.wrap(frame).getLong() == term
                && CompactBatch.expandedBytes(frame) >= Replica.FRAME_HEADER_BYTES + EntryLayout.HEADER_BYTES;
    }

    /** @param frame a batch that {@linkplain #hasEntries has entries} */
    public static BatchRange of(byte[] frame) {
        ByteBuffer bytes = CompactBatch.expand(frame);
        int first = Replica.FRAME_HEADER_BYTES;
        int end = first;
        while (bytes.limit() - end >= EntryLayout.HEADER_BYTES) {
            end += Math.max(EntryLayout.HEADER_BYTES, bytes.getInt(end + EntryLayout.TOTAL_BYTES));
        }
        long begin = bytes.getLong(first + EntryLayout.POSITION);
        return new BatchRange(bytes.getLong(first + EntryLayout.LOG_ID), begin, begin + end - first);
    }
}
