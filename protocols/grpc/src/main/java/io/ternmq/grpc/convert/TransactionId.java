package io.ternmq.grpc.convert;

import org.jspecify.annotations.Nullable;

/**
 * The transaction id that clients see, both while the transaction is pending and in the committed message's
 * properties.
 *
 * @param position the log position of the half message
 * @param offset the offset of the half message; {@link #ANY_OFFSET} if the id has only the position, which is
 *     sufficient
 */
public record TransactionId(long position, long offset) {
    /**
     * Stands in for the offset when a transaction id contains only a log position, as ids in the current format do.
     */
    public static final long ANY_OFFSET = -1;

    private static final char SEPARATOR = '-';
    private static final int RADIX = 16;

    public static String encode(long position) {
        return Long.toHexString(position);
    }

    /** Returns the parsed id, or null if the text is malformed. */
    public static @Nullable TransactionId decode(String text) {
        int middle = text.indexOf(SEPARATOR);
        try {
            if (middle < 0) {
                return new TransactionId(Long.parseLong(text, RADIX), ANY_OFFSET);
            }
            return new TransactionId(
                    Long.parseLong(text.substring(0, middle), RADIX),
                    Long.parseLong(text.substring(middle + 1), RADIX));
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
