package io.ternmq.shard.record;

/**
 * The transaction check state of a half message.
 *
 * @param checks the number of checks, including the one about to be sent
 * @param nextCheckMs in epoch milliseconds
 */
public record HalfCheck(long id, int checks, long nextCheckMs) {}
