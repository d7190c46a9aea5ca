package io.ternmq.jdbc.topic;

/**
 * The messages of a partition that are stored in one log table.
 *
 * @param log the number of the log
 * @param begin their first offset
 */
public record Span(long log, long begin) {}
