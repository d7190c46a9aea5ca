package io.ternmq.jdbc.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.engine.ListTooLargeException;
import java.util.List;

/**
 * MySQL's {@code max_allowed_packet}. The server closes the connection if a statement exceeds this limit, so sizes are
 * checked before sending. Thread-safe.
 */
final class PacketLimit {

    /** Overhead of the SQL text, per statement and per message. */
    private static final int STATEMENT_BYTES = 2_048;

    private static final int MESSAGE_BYTES = 192;

    private volatile long limit = Long.MAX_VALUE;

    /** Sets the limit. A connection keeps the value that the global variable had when the connection was opened. */
    void set(long bytes) {
        limit = bytes;
    }

    long payloadBytesMax() {
        return limit - STATEMENT_BYTES;
    }

    /**
     * Rejects messages that would exceed the limit in the encoding of MariaDB's driver. MySQL's Connector/J may need
     * more bytes, but it rejects an oversized statement itself, without sending it.
     */
    void check(List<NewMessage> messages) {
        if (messages.stream().mapToLong(NewMessage::encodedBytesMax).sum() <= payloadBytesMax()) {
            return;
        }
        long bytes = STATEMENT_BYTES;
        for (NewMessage each : messages) {
            bytes += MESSAGE_BYTES + escapedLength(each.props().getBytes(UTF_8)) + escapedLength(each.body());
        }
        if (bytes > limit) {
            throw new ListTooLargeException((messages.size() == 1 ? "message: " : "messages: ") + bytes
                    + " bytes when encoded for the database (expected: at most " + limit + ", its max_allowed_packet)");
        }
    }

    private static long escapedLength(byte[] bytes) {
        long length = bytes.length;
        for (byte each : bytes) {
            if (each == 0 || each == '\'' || each == '"' || each == '\\') {
                length++;
            }
        }
        return length;
    }
}
