package io.ternmq.cli.text;

import io.ternmq.protocol.message.EightBytes;
import java.util.Objects;
import org.agrona.UnsafeApi;

/**
 * Searches arrays eight bytes at a time. Commands run with the JVM's first compiler only, which neither vectorizes a
 * loop nor removes its bounds checks.
 */
public final class Bytes {
    private static final long ARRAY_START = UnsafeApi.arrayBaseOffset(byte[].class);
    private static final long EACH = 0x0101010101010101L;
    private static final long TOP_BITS = 0x8080808080808080L;

    private Bytes() {}

    /** Returns the index of the first such byte, or {@code to} if there is none. */
    public static int indexOf(byte[] bytes, byte wanted, int from, int to) {
        int at = Objects.checkFromToIndex(from, to, bytes.length);
        while (at <= to - Long.BYTES && EightBytes.equalTo(eight(bytes, at), wanted) == 0) {
            at += Long.BYTES;
        }
        while (at < to && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    /** Returns whether all bytes are from the space to the tilde. */
    public static boolean arePrintableAscii(byte[] bytes) {
        long outside = 0;
        int at = 0;
        for (; at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            long eight = eight(bytes, at);
            outside |= eight | (eight - ' ' * EACH) | (eight + EACH); // a borrow or carry needs a byte that is outside
        }
        for (; at < bytes.length; at++) {
            outside |= bytes[at] < ' ' || bytes[at] > '~' ? TOP_BITS : 0;
        }
        return (outside & TOP_BITS) == 0;
    }

    /** Both callers ignore the byte order. */
    private static long eight(byte[] bytes, int index) {
        return UnsafeApi.getLongUnaligned(bytes, ARRAY_START + index);
    }
}
