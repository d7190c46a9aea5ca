package io.ternmq.jdbc.sql;

/**
 * A message on its way into the log.
 *
 * @param id     names it for ever
 * @param sentMs when it was made
 * @param props  its properties as JSON
 * @param body   what it says
 */
@SuppressWarnings("ArrayRecordComponent") // made for one send, never compared
public record NewMessage(String id, long sentMs, String props, byte[] body) {

    /** What a row takes besides its texts. */
    private static final int ROW_BYTES = 64;

    /**
     * About how large it is.
     *
     * @return bytes of its row
     */
    public long sizeBytes() {
        return (long) ROW_BYTES + props.length() + body.length;
    }

    /**
     * An upper bound of its size in a statement, where a character takes up to three bytes and a driver may double every byte.
     *
     * @return bytes
     */
    public long encodedBytesMax() {
        return 2 * (2L * ROW_BYTES + 3L * props.length() + body.length);
    }
}
