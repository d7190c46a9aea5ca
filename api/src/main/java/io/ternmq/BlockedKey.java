package io.ternmq;

/**
 * An ordering key whose later messages wait for a message that an ordered consumer has not finished.
 *
 * @param orderingGroup the ordering key; empty for the partition's messages that have none
 * @param partition the partition of the unfinished message
 * @param offset its offset, which {@link Admin#skip} takes
 * @param attempts how often it was delivered, or 0 if a server crash has left that unknown
 * @param waiting how many later messages of the key the group has found so far, 1 or more
 */
public record BlockedKey(String orderingGroup, Partition partition, long offset, int attempts, long waiting) {}
