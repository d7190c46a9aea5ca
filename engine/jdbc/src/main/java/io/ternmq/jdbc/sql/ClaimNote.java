package io.ternmq.jdbc.sql;

/**
 * A checkpoint of a group's progress in a partition, written by its owner.
 *
 * @param epoch the epoch of the owner's claim
 * @param done the committed offset
 * @param mark the delivery limit: nothing at or beyond it was delivered
 * @param open the unacknowledged messages, in text form
 */
public record ClaimNote(int group, int part, long epoch, long done, long mark, String open) {}
