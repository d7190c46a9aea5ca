package io.ternmq.kafka.codec;

import java.nio.ByteBuffer;
import java.util.List;

/** The record batches of a response, in the buffers that they were read or encoded into. */
public final class Records {
    public static final Records NONE = new Records(List.of());

    private final List<ByteBuffer> parts;

    public Records(List<ByteBuffer> parts) {
        this.parts = parts;
    }

    public List<ByteBuffer> parts() {
        return parts;
    }

    public int sizeBytes() {
        return WireOutput.sizeBytes(parts);
    }

    /** Returns the size of the parts that were encoded, and not read into direct memory. */
    public int heapBytes() {
        int bytes = 0;
        for (ByteBuffer part : parts) {
            bytes += part.isDirect() ? 0 : part.remaining();
        }
        return bytes;
    }

    /** Returns a copy in one buffer. */
    public ByteBuffer join() {
        ByteBuffer all = ByteBuffer.allocate(sizeBytes());
        parts.forEach(part -> all.put(part.duplicate()));
        return all.flip();
    }
}
