package io.ternmq.jdbc.sql;

/**
 * A message to be appended to the log.
 *
 * @param id the message id
 * @param sentMs when it was sent
 * @param props its properties as JSON
 * @param body the payload
 */
@SuppressWarnings("ArrayRecordComponent") // created for one send, never compared
public record NewMessage(String id, long sentMs, String props, byte[] body) {

    /** The fixed overhead of a row. */
    private static final int ROW_BYTES = 64;

    /** Returns the approximate row size. */
    public long sizeBytes() {
        return (long) ROW_BYTES + props.length() + body.length;
    }

    /**
     * Returns an upper bound on the size in a statement, where a character takes up to three bytes and driver escaping
     * may double every byte.
     */
    public long encodedBytesMax() {
        return 2 * (2L * ROW_BYTES + 3L * props.length() + body.length);
    }
}
