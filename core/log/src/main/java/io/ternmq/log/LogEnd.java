package io.ternmq.log;

/**
 * Identifies the end of a log. Replicas with equal ends have identical logs.
 *
 * @param position the position after the last entry
 * @param entryIndex the number of entries since the log was created
 * @param checksum checksum of the last entry, which chains all earlier ones; 0 for an empty log
 */
public record LogEnd(long position, long entryIndex, int checksum) {}
