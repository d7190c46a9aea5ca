package io.ternmq.protocol.remoting;

/**
 * Limits on the memory that a peer's frame may use.
 *
 * @param frameBytesMax maximum frame size, excluding the length field; checked before the frame is buffered
 */
public record WireLimits(int frameBytesMax, int headerBytesMax, int fieldCountMax) {
    /**
     * Allows a 4 MiB body plus its header. 32 KiB of properties fit into the header even if every character is
     * escaped.
     */
    public static final WireLimits DEFAULT = new WireLimits(5 * 1024 * 1024, 256 * 1024, 128);

    private static final int HEADER_BYTES_LARGEST = 0xFFFFFF;

    public WireLimits {
        check("headerBytesMax", headerBytesMax, HEADER_BYTES_LARGEST);
        check("frameBytesMax", frameBytesMax, Integer.MAX_VALUE - Integer.BYTES);
        check("fieldCountMax", fieldCountMax, headerBytesMax);
        if (frameBytesMax < headerBytesMax + Integer.BYTES) {
            throw new IllegalArgumentException("frameBytesMax: " + frameBytesMax + " (expected: at least "
                    + (headerBytesMax + Integer.BYTES) + ")");
        }
    }

    private static void check(String name, int value, int max) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1.." + max + ")");
        }
    }
}
