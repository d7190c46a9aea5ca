package io.ternmq.jdbc.sql;

/**
 * A message and its destination.
 *
 * @param part the partition's id in the database
 */
public record PartitionMessage(int part, NewMessage message) {}
