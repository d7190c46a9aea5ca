package io.ternmq.protocol.message;

import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The hash of a topic and a message key, as used by the key index. Hashes are persisted, so the function must never
 * change.
 *
 * <p>The state {@code h} starts at a fixed constant. The UTF-8 bytes of the topic, and then those of the key, are
 * consumed in little-endian 8-byte words; the last word of each string is padded with zeros. Each word updates the
 * state as {@code h = mix(h ^ word)}, where {@code mix} is {@code h *= 0xD6E8FEB86659FD93; h ^= h >>> 32}. A final
 * {@code mix} follows. A result of 0 is mapped to 1, because an index uses 0 for 'no key'.
 */
public final class KeyHash {
    private static final long BASIS = 0xCBF29CE484222325L;
    private static final long MIX = 0xD6E8FEB86659FD93L;

    private KeyHash() {}

    /** Returns the hash, which is never 0. */
    public static long of(String topic, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return of(topicSeed(topic), new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** Returns the hash state after the topic, for {@link #of(long, DirectBuffer, int, int)}. */
    public static long topicSeed(String topic) {
        byte[] bytes = topic.getBytes(StandardCharsets.UTF_8);
        return update(BASIS, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** Like {@link #of(String, String)}, for a key in a buffer. */
    public static long of(long topicSeed, DirectBuffer buffer, int index, int length) {
        long hash = mix(update(topicSeed, buffer, index, length));
        return hash == 0 ? 1 : hash;
    }

    private static long update(long hash, DirectBuffer buffer, int index, int length) {
        long updated = hash;
        int end = index + length;
        int at = index;
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            updated = mix(updated ^ EightBytes.at(buffer, at));
        }
        if (at == end) {
            return updated;
        }
        long last = 0;
        for (int i = end - 1; i >= at; i--) {
            last = (last << Byte.SIZE) | (buffer.getByte(i) & 0xFF);
        }
        return mix(updated ^ last);
    }

    private static long mix(long hash) {
        long mixed = hash * MIX;
        return mixed ^ (mixed >>> 32);
    }
}
