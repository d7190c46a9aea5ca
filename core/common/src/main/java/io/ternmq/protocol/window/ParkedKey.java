package io.ternmq.protocol.window;

/**
 * The messages of one ordering key or fair key that wait in the log instead of in memory: all those in a range of offsets.
 *
 * @param key the key's hash, which is stored and must therefore never change
 * @param endOffset exclusive
 * @param count how many they are. Only for reports: filters, retention and compaction make it an estimate
 */
public record ParkedKey(long key, long fromOffset, long endOffset, long count) {
    public ParkedKey {
        count = Math.max(0, Math.min(Math.max(1, count), endOffset - fromOffset));
    }

    public boolean isEmpty() {
        return fromOffset >= endOffset;
    }

    public boolean contains(long messageKey, long offset) {
        return messageKey == key && offset >= fromOffset && offset < endOffset;
    }

    /** Returns the part from {@code begin} to {@code end}, exclusive. */
    public ParkedKey within(long begin, long end) {
        return new ParkedKey(key, Math.max(fromOffset, begin), Math.min(endOffset, end), count);
    }
}
