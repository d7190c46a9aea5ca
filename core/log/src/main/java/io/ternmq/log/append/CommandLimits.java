package io.ternmq.log.append;

import io.ternmq.log.entry.BatchRow;
import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.index.IndexedSize;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.message.MessageRecordLayout;
import org.jspecify.annotations.Nullable;

/**
 * Size limits for one command. All records of a command go into one log entry, so a record counts with its stored
 * size: the record's bytes, its row in the entry's record table, its destination (queue and offset) and its key
 * hashes. A command that exceeds these limits should be rejected before it is submitted. Thread-safe.
 *
 * @param recordBytesMax maximum size of one record
 * @param commandBytesMax maximum sum of {@link #messageBytes} and {@link #controlBytes} over a command's records
 */
public record CommandLimits(int recordBytesMax, int commandBytesMax) {
    public static final int KEYS_MAX = EntryLayout.KEYS_MAX;

    /** The room in a record for everything except the body. */
    private static final int RECORD_OVERHEAD_BYTES = 64 * 1024;

    /** The room in a command beside one message of the largest size. */
    private static final int COMMAND_OVERHEAD_BYTES = 6 * 1024 * 1024;

    /** The limits that an entry can hold, and that every replica therefore accepts. */
    public static final CommandLimits LARGEST = forBodies(MessageRecordLayout.LARGE_BODY_BYTES_MAX);

    /** Returns the limits for bodies of this size. */
    public static CommandLimits forBodies(int bodyBytes) {
        return new CommandLimits(bodyBytes + RECORD_OVERHEAD_BYTES, bodyBytes + COMMAND_OVERHEAD_BYTES);
    }

    /** Returns the largest body that a Kafka or MQTT client may send. A small limit for records may still reject it. */
    public int bodyBytesMax() {
        return Math.max(MessageRecordLayout.BODY_BYTES_MAX, recordBytesMax - RECORD_OVERHEAD_BYTES);
    }

    /**
     * Returns the number of bytes that a message occupies in the log.
     *
     * @param recordBytes size of the encoded record
     * @param keyHashCount number of indexed keys; add 1 for a message of a compacted topic
     */
    public static long messageBytes(int recordBytes, int keyHashCount) {
        return (long) recordBytes
                + EntryLayout.ROW_BYTES
                + EntryLayout.DESTINATION_BYTES
                + (long) keyHashCount * EntryLayout.KEY_BYTES;
    }

    /** Like {@link #messageBytes}, for a stored batch. */
    public static long batchBytes(int recordBytes, BatchSummary summary, int aliasCount) {
        return messageBytes(recordBytes, 0) + BatchRow.bytes(summary, aliasCount);
    }

    /** Returns the number of bytes that a control record with the given payload size occupies in the log. */
    public static long controlBytes(int payloadBytes) {
        return (long) payloadBytes + ControlRecordLayout.PAYLOAD + EntryLayout.ROW_BYTES;
    }

    /** Returns an error message if the message exceeds a limit, otherwise null. */
    public @Nullable String messageProblem(int recordBytes, int keyHashCount) {
        if (recordBytes > recordBytesMax) {
            return "message: " + recordBytes + " bytes with its properties (expected: at most " + recordBytesMax + ")";
        }
        return keyHashCount > KEYS_MAX ? "keys: " + keyHashCount + " (expected: at most " + KEYS_MAX + ")" : null;
    }

    /** Returns an error message if the control record is too large, otherwise null. */
    public @Nullable String controlProblem(int payloadBytes) {
        return payloadBytes > recordBytesMax
                ? "control record: " + payloadBytes + " bytes (expected: at most " + recordBytesMax + ")"
                : null;
    }

    /**
     * Returns an error message if the command does not fit into one entry, otherwise null.
     *
     * @param commandBytes total stored size of the command's records
     */
    public @Nullable String commandProblem(long commandBytes) {
        return commandBytes > commandBytesMax
                ? "request: " + commandBytes + " bytes in the log (expected: at most " + commandBytesMax
                        + " at once; send it in parts)"
                : null;
    }

    /** Returns the least that a message with this {@link IndexedSize} adds to its entry's table. */
    public static int rowBytesMin(int indexedSize) {
        if (indexedSize == 0 || IndexedSize.isBatched(indexedSize)) {
            return 0;
        }
        return IndexedSize.isDelta(indexedSize) ? EntryLayout.DELTA_ROW_BYTES : (int) messageBytes(0, 0);
    }
}
