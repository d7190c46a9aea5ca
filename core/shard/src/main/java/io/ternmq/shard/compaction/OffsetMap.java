package io.ternmq.shard.compaction;

import io.ternmq.protocol.message.KeyHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The latest message of each key, in bounded memory. It holds whole keys, so a hash collision removes nothing. Not
 * thread-safe.
 */
final class OffsetMap {
    static final int ABSENT = -1;
    static final int FULL = -2;

    /** Enough for the longest key. */
    static final int BYTES_MIN = 256 * 1024;

    // The fields of an entry.
    private static final int OFFSET = 0;
    private static final int SIZE = 4;
    private static final int KEY_LENGTH = 8;
    private static final int KEY = 12;

    private final int entriesBytesMax;
    private final int slotCountMax;
    private final long seed;
    private final UnsafeBuffer hashed = new UnsafeBuffer(0, 0);
    private ByteBuffer entries = ByteBuffer.allocate(1_024);

    /** A table with linear probing. A slot holds the index of an entry plus one, or 0. */
    private int[] slots = new int[64];

    private int count;
    private long messageBytes;

    /** @param seed keeps clients from choosing keys that collide */
    OffsetMap(int bytesMax, long seed) {
        this.slotCountMax = Integer.highestOneBit(bytesMax / 3 / Integer.BYTES);
        this.entriesBytesMax = bytesMax - slotCountMax * Integer.BYTES;
        this.seed = seed;
    }

    /** Returns the total size of the latest messages. */
    long messageBytes() {
        return messageBytes;
    }

    boolean contains(byte[] key) {
        return slots[slotOf(key, 0, key.length)] != 0;
    }

    /** Returns the key's previous offset, or {@link #ABSENT}, or {@link #FULL} if a new key does not fit. */
    int put(byte[] key, int offset, int size) {
        int entry = slots[slotOf(key, 0, key.length)] - 1;
        if (entry < 0) {
            if (!makeRoom(KEY + key.length)) {
                return FULL;
            }
            entry = entries.position();
            slots[slotOf(key, 0, key.length)] = entry + 1;
            entries.putInt(ABSENT).putInt(0).putInt(key.length).put(key);
            count++;
        }
        int previous = entries.getInt(entry + OFFSET);
        messageBytes += size - entries.getInt(entry + SIZE);
        entries.putInt(entry + OFFSET, offset).putInt(entry + SIZE, size);
        return previous;
    }

    private boolean makeRoom(int bytes) {
        int neededBytes = entries.position() + bytes;
        boolean isCrowded = count >= slots.length / 4 * 3;
        if (neededBytes > entriesBytesMax || (isCrowded && slots.length >= slotCountMax)) {
            return false;
        }
        if (neededBytes > entries.capacity()) {
            int capacity = neededBytes > entriesBytesMax / 4 ? entriesBytesMax : 2 * neededBytes;
            entries = ByteBuffer.allocate(capacity).put(entries.flip());
        }
        if (isCrowded) {
            slots = new int[2 * slots.length];
            for (int entry = 0; entry < entries.position(); entry += KEY + keyLength(entry)) {
                slots[slotOf(entries.array(), entry + KEY, keyLength(entry))] = entry + 1;
            }
        }
        return true;
    }

    /** Returns the key's slot, or the empty one that it would take. */
    private int slotOf(byte[] bytes, int index, int length) {
        hashed.wrap(bytes);
        int mask = slots.length - 1;
        int slot = (int) KeyHash.of(seed + length, hashed, index, length) & mask;
        for (; slots[slot] != 0; slot = (slot + 1) & mask) {
            int entry = slots[slot] - 1;
            if (Arrays.equals(
                    entries.array(), entry + KEY, entry + KEY + keyLength(entry), bytes, index, index + length)) {
                break;
            }
        }
        return slot;
    }

    private int keyLength(int entry) {
        return entries.getInt(entry + KEY_LENGTH);
    }
}
