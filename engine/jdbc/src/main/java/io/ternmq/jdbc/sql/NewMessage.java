package io.ternmq.jdbc.sql;

import io.ternmq.protocol.message.IdDigest;

/**
 * A message to be appended to the log.
 *
 * @param id the message id as {@link #idColumn} returns it
 * @param props its properties as JSON
 */
@SuppressWarnings("ArrayRecordComponent") // created for one send, never compared
public record NewMessage(String id, long sentMs, String props, byte[] body) {

    private static final int ROW_BYTES = 64;

    /**
     * Returns the value of the column {@code id} for a message id. An id that is too long for MySQL is replaced by its
     * hash.
     */
    public static String idColumn(String id) {
        return IdDigest.shorten(id);
    }

    public long sizeBytes() {
        return (long) ROW_BYTES + props.length() + body.length;
    }

    /**
     * Returns an upper bound on this message's size in an SQL statement. A character takes up to three bytes, and the
     * driver's escaping may double every byte.
     */
    public long encodedBytesMax() {
        return 2 * (2L * ROW_BYTES + 3L * props.length() + body.length);
    }
}
