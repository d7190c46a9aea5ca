package io.ternmq.log.index;

/**
 * The index entries of consecutive messages of one record. Position and CRC field are those of the first entry, and
 * increase by one for each further entry.
 *
 * @param size an {@link IndexedSize}
 */
public record EntryRun(int count, long position, int size, int crc, int tagHash) {
    EntryRun slice(int from, int sliceCount) {
        return new EntryRun(sliceCount, position + from, size, crc + from, tagHash);
    }
}
