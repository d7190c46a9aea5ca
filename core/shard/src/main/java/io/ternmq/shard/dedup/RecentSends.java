package io.ternmq.shard.dedup;

import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * A ring buffer of the log positions of recent messages, indexed by a hash of unique key and body. Leaders and
 * followers both maintain it. Not thread-safe.
 * <pre>
 *   newest[bucket] ─► send number ─► earlierBy[slot] ─► previous send in the bucket ─► …
 * </pre>
 */
public final class RecentSends {
    static final int NONE = -1;

    /** The sender number of messages stored by another node. */
    static final int OTHER_NODE = 0;

    /** The hash of a message without a unique key. */
    static final long NO_HASH = 0;

    private static final int HEAP_BYTES_PER_SEND = 512;
    private static final int COUNT_MIN = 1 << 10;
    private static final int COUNT_MAX = 1 << 22;
    private static final long BODY_MIX = 0x9E3779B97F4A7C15L;

    private final long[] hashes;
    private final long[] positions;
    private final int[] senders;
    /** The low 32 bits of each message's born timestamp, which suffice because only close times are compared. */
    private final int[] sentMs;

    private final int[] earlierBy;
    private final long[] newest;
    private final int mask;
    private final MessageRecord record = new MessageRecord();
    private final PropertyScanner scanner = new PropertyScanner();
    private long count;
    private int lastSender = OTHER_NODE;

    /** @param countMax the capacity; a power of two */
    RecentSends(int countMax) {
        if (Integer.bitCount(countMax) != 1) {
            throw new IllegalArgumentException("countMax: " + countMax + " (expected: a power of two)");
        }
        hashes = new long[countMax];
        positions = new long[countMax];
        senders = new int[countMax];
        sentMs = new int[countMax];
        earlierBy = new int[countMax];
        newest = new long[countMax];
        mask = countMax - 1;
    }

    /** Creates an instance sized for the heap: one 36-byte entry per 512 bytes. */
    public static RecentSends forHeap(long heapBytes) {
        long count = Math.max(COUNT_MIN, Math.min(COUNT_MAX, heapBytes / HEAP_BYTES_PER_SEND));
        return new RecentSends((int) Long.highestOneBit(count));
    }

    /** Adds a message that was replicated from another node or replayed at startup. */
    public void add(DirectBuffer buffer, int index, int length, long position) {
        record.wrap(buffer, index, length);
        scanner.wrap(buffer, record.propertiesIndex(), record.propertiesLength());
        while (scanner.next()) {
            if (scanner.nameIs(PropertyNames.UNIQUE_KEY)) {
                add(
                        hash(buffer, index, scanner.valueIndex(), scanner.valueLength()),
                        position,
                        OTHER_NODE,
                        record.bornTimestamp());
                return;
            }
        }
    }

    void add(long hash, long position, int sender, long bornMs) {
        count++;
        int slot = (int) count & mask;
        int bucket = bucket(hash);
        hashes[slot] = hash;
        positions[slot] = position;
        senders[slot] = sender;
        sentMs[slot] = (int) bornMs;
        earlierBy[slot] = (int) Math.min(Integer.MAX_VALUE, count - newest[bucket]);
        newest[bucket] = count;
    }

    /**
     * Iterates over the messages with a hash, newest first.
     *
     * @param after the previous result, or {@link #NONE} to start
     * @return the next slot, or {@link #NONE}
     */
    int find(long hash, int after) {
        long number = after == NONE ? newest[bucket(hash)] : number(after) - earlierBy[after];
        while (number > 0 && number > count - hashes.length) {
            int slot = (int) number & mask;
            if (hashes[slot] == hash) {
                return slot;
            }
            number -= earlierBy[slot];
        }
        return NONE;
    }

    private long number(int slot) {
        return count - (((int) count - slot) & mask);
    }

    private int bucket(long hash) {
        return (int) (hash ^ (hash >>> Integer.SIZE)) & mask;
    }

    long position(int slot) {
        return positions[slot];
    }

    int sender(int slot) {
        return senders[slot];
    }

    /** Returns whether a send with this born time started before the slot's send, and so was overtaken by it. */
    boolean isOvertaken(int slot, long bornMs) {
        return (int) bornMs - sentMs[slot] < 0;
    }

    /** Records that the message was acknowledged again, to the given sender. */
    void markAcknowledged(int slot, int sender, long bornMs) {
        senders[slot] = sender;
        sentMs[slot] = (int) bornMs;
    }

    /** Returns a sender number that is unique across leadership terms of this process. */
    int newSender() {
        return ++lastSender;
    }

    /**
     * Hashes a message's unique key and body, independently of the queue that holds it.
     *
     * @param index the record's index in the buffer
     * @param keyIndex the unique key's index in the buffer
     */
    static long hash(DirectBuffer buffer, int index, int keyIndex, int keyLength) {
        int crc = buffer.getInt(index + MessageRecordLayout.BODY_CRC, ByteOrder.BIG_ENDIAN);
        long hash = KeyHash.of(0, buffer, keyIndex, keyLength) ^ (crc * BODY_MIX);
        return hash == NO_HASH ? 1 : hash;
    }
}
