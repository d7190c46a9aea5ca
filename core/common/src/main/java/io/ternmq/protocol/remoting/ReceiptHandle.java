package io.ternmq.protocol.remoting;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a leased (POP) message. Clients build the string from the response's fields and call it {@code extraInfo}
 * or {@code POP_CK}:
 * <pre>
 *   startOffset popTimeMs invisibleMs reviveQueueId mark brokerName queueId offset
 * </pre>
 * Fields are separated by single spaces, and additional ones are ignored.
 *
 * @param startOffset the queue's first offset in the response
 * @param popTimeMs when the message was delivered or its lease last renewed, by the server's clock
 * @param reviveQueueId a server-defined number
 * @param mark the kind of topic: {@link #OF_TOPIC}, {@link #OF_RETRY_TOPIC} or {@link #OF_RETRY_TOPIC_V2}
 */
public record ReceiptHandle(
        long startOffset,
        long popTimeMs,
        long invisibleMs,
        int reviveQueueId,
        char mark,
        String broker,
        int queueId,
        long offset) {

    /** The queue belongs to the requested topic. */
    public static final char OF_TOPIC = '0';
    /** The queue belongs to the group's retry topic. */
    public static final char OF_RETRY_TOPIC = '1';
    /** The queue belongs to the group's retry topic, under RocketMQ's V2 naming scheme. */
    public static final char OF_RETRY_TOPIC_V2 = '2';

    public static final String EXPECTED = "startOffset popTime invisibleTime reviveQid mark brokerName queueId offset";

    private static final String SEPARATOR = " ";
    private static final int WORDS = 8;

    /** Parses a handle in the format of {@link #encode}, or returns null if it is malformed. */
    public static @Nullable ReceiptHandle parse(String text) {
        String[] words = text.split(SEPARATOR, WORDS + 1);
        if (words.length < WORDS || words[4].length() != 1 || words[5].isEmpty()) {
            return null;
        }
        char mark = words[4].charAt(0);
        if (mark < OF_TOPIC || mark > OF_RETRY_TOPIC_V2) {
            return null;
        }
        try {
            return new ReceiptHandle(
                    Long.parseLong(words[0]),
                    Long.parseLong(words[1]),
                    Long.parseLong(words[2]),
                    Integer.parseInt(words[3]),
                    mark,
                    words[5],
                    Integer.parseInt(words[6]),
                    Long.parseLong(words[7]));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    public String encode() {
        return startOffset + " " + popTimeMs + ' ' + invisibleMs + ' ' + reviveQueueId + ' ' + mark + ' ' + broker + ' '
                + queueId + ' ' + offset;
    }

    /** Returns the handle for the same message after its lease was renewed. */
    public ReceiptHandle renewed(long newPopTimeMs, long newInvisibleMs, int newReviveQueueId) {
        return new ReceiptHandle(offset, newPopTimeMs, newInvisibleMs, newReviveQueueId, mark, broker, queueId, offset);
    }
}
