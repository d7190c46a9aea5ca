package io.ternmq.jdbc.sql;

/**
 * A message that is due for delivery.
 *
 * @param seq its key in {@code tern_waiting}
 */
public record DueMessage(long seq, int part) {}
