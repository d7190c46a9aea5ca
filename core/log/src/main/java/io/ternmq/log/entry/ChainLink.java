package io.ternmq.log.entry;

/**
 * The values that the next entry must match to continue the log's checksum chain.
 *
 * @param position start position of the next entry
 * @param entryIndex index of the next entry
 * @param previousChecksum checksum of the preceding entry; 0 for the first entry
 * @param timeMs lower bound for the next entry's timestamp
 */
public record ChainLink(long position, long entryIndex, int previousChecksum, long timeMs) {
    public static final ChainLink FIRST = new ChainLink(0, 0, 0, 0);
}
