package io.ternmq.jdbc.sql;

/**
 * A message that is due for delivery.
 *
 * @param seq its key in {@code tern_waiting}
 * @param part the destination partition
 */
public record DueMessage(long seq, int part) {}
