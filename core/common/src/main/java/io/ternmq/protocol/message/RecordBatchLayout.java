package io.ternmq.protocol.message;

import org.agrona.DirectBuffer;

/**
 * Byte layout of a record batch, which is the same in the commit log, in the Raft log and in responses to TernMQ's
 * client. A batch is one message record in {@linkplain MessageRecordLayout full}, the <em>base</em>, followed by any
 * number of <em>deltas</em>. A delta is a message that stores only how it differs from the base:
 * <pre>
 *   marker 1 · offset s · position s · [born time s] · [store time s] · [prepared position s] · [born host 8]
 *   prefix u · suffix u · own u · body length u · own properties · body
 * </pre>
 * {@code u} is an unsigned LEB128 number. {@code s} is the difference to the base's field, in zigzag LEB128. The marker
 * is {@code 0xA0} plus one bit for each optional field; an absent field is the base's. The message's properties are the
 * first {@code prefix} bytes of the base's, then its own bytes, then the last {@code suffix} bytes of the base's. Topic,
 * queue, flags, store host and retry count are the base's. The body's checksum is computed when a delta is expanded.
 *
 * <p>A delta depends only on its base, so a reader can start at any message and skip any other.
 */
public final class RecordBatchLayout {
    /** The name of the pull or POP request field with which a client announces that it reads batches. */
    public static final String FIELD = "batches";

    /** The first byte of a full record is the top byte of its size, and so never has the marker's bits. */
    static final int MARKER = 0xA0;

    static final int MARKER_MASK = 0xF0;
    static final int HAS_BORN_TIME = 1;
    static final int HAS_STORE_TIME = 2;
    static final int HAS_PREPARED_POSITION = 4;
    static final int HAS_BORN_HOST = 8;

    private RecordBatchLayout() {}

    /** Returns whether a delta begins at the index, rather than a full record. */
    public static boolean isDelta(DirectBuffer buffer, int index) {
        return (buffer.getByte(index) & MARKER_MASK) == MARKER;
    }
}
