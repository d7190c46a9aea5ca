package io.ternmq.jdbc.send;

import io.ternmq.InvalidRequestException;
import io.ternmq.engine.RecallTarget;
import io.ternmq.jdbc.sql.NewMessage;

/**
 * Identifies a delayed message. The text form is {@code seq[/transaction] partition dueMs id}.
 *
 * @param seq the key of the message's row in {@code tern_waiting}
 * @param transaction the id of the application's PostgreSQL transaction in which the message was sent; otherwise 0
 * @param partition the number of the message's partition
 * @param dueMs the original due time, by the database's clock
 */
public record JdbcRecallHandle(long seq, long transaction, int partition, long dueMs, String id) {

    private static final int WORDS = 4;

    /**
     * Returns a reserved handle. Such a handle is issued before the message is sent, so it names neither a row nor a
     * partition.
     */
    public static JdbcRecallHandle reserved(long dueMs, String id) {
        return new JdbcRecallHandle(0, 0, -1, dueMs, id);
    }

    public boolean isReserved() {
        return partition == -1;
    }

    public static JdbcRecallHandle parse(String text) {
        String[] words = text.split(" ", WORDS);
        String[] row = words[0].split("/", 2);
        try {
            return new JdbcRecallHandle(
                    Long.parseLong(row[0]),
                    row.length > 1 ? Long.parseLong(row[1]) : 0,
                    Integer.parseInt(words[1]),
                    Long.parseLong(words[2]),
                    words[3]);
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw new InvalidRequestException("handle: '" + text + "' (expected: one of a receipt)", e);
        }
    }

    /** Like {@link #parse}, but takes the handle of another engine as a reserved one. */
    public static JdbcRecallHandle ofAnyEngine(String text) {
        if (RecallTarget.isOfDatabase(text)) {
            return parse(text);
        }
        RecallTarget target = RecallTarget.of(text);
        return reserved(target.dueMs(), NewMessage.idColumn(target.id()));
    }

    public JdbcRecallHandle withoutTransaction() {
        return new JdbcRecallHandle(seq, 0, partition, dueMs, id);
    }

    @Override
    public String toString() {
        return seq + afterSeq();
    }

    /** Returns the text form without the row's key, which an INSERT puts in front. */
    String afterSeq() {
        return (transaction == 0 ? "" : "/" + transaction) + " " + partition + " " + dueMs + " " + id;
    }
}
