package io.ternmq.jdbc.sql;

/**
 * Where consecutive messages of one partition were stored.
 *
 * @param first the offset of the first message
 * @param storedMs the store time, by the database clock
 */
public record AppendPosition(long first, long storedMs) {}
