package io.ternmq.jdbc.sql;

/**
 * A checkpoint of a group's progress in a partition, written by the process that owns the partition.
 *
 * @param epoch the epoch of the owner's claim
 * @param limit the delivery limit: nothing at or beyond this offset was delivered
 * @param unacked the unacknowledged messages, in text form
 */
public record ClaimCheckpoint(int group, int part, long epoch, long committed, long limit, String unacked) {}
