package io.ternmq.protocol.batch;

/**
 * What the broker and the indexes need to know about the records of a batch, so that no replica has to decompress it.
 *
 * @param recordsBytes the size of the decompressed records
 * @param largestBytes an upper bound for the body and properties of each message
 * @param tagHashes one for each message, or only one if all are equal
 * @param keyHashes the {@linkplain #shortHash short hashes} of the keys and the id ranges
 * @param minTimestampMs the least timestamp that is not negative, or -1
 * @param isKeyed whether every message has a key
 * @param needsSingleRecords whether a message is timed, may be too large, or claims to be from an MQTT client
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record BatchSummary(
        int count,
        int recordsBytes,
        int largestBytes,
        int[] tagHashes,
        int[] keyHashes,
        long minTimestampMs,
        long maxTimestampMs,
        boolean isKeyed,
        boolean needsSingleRecords) {
    /** Shortens a hash of the key index. The result is persisted, so the function must never change. */
    public static int shortHash(long keyHash) {
        return (int) (keyHash >>> Integer.SIZE);
    }

    public int tagHash(int index) {
        return tagHashes[tagHashes.length == 1 ? 0 : index];
    }
}
