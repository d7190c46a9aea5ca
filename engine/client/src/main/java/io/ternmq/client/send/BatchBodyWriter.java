package io.ternmq.client.send;

import io.netty.buffer.ByteBuf;
import io.ternmq.client.wire.RequestWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the messages of a batch in the format of {@link io.ternmq.protocol.message.BatchBody}. In a long batch, small
 * messages are encoded as soon as they are added, while they are still in the CPU cache. Not thread-safe.
 */
final class BatchBodyWriter implements RequestWriter.Body {

    /**
     * This many messages at the start of a batch are kept as objects instead of being encoded into a buffer. A short
     * batch would leave most of that buffer unused.
     */
    private static final int UNPACKED_COUNT = 16;

    /** The maximum size of a message that is copied into a chunk. For larger ones the extra copy costs too much. */
    private static final int PACKED_BYTES_MAX = 512;

    private static final int CHUNK_BYTES = 4 * 1024;

    /**
     * The batch's content. Each part is a {@link WireMessage}, or a {@link ByteBuffer} with encoded messages up to its
     * position.
     */
    private final List<Object> parts = new ArrayList<>();

    private @Nullable ByteBuffer chunk;
    private int length;

    BatchBodyWriter(List<WireMessage> messages) {
        for (WireMessage message : messages) {
            parts.add(message);
            length += message.batchedBytes();
        }
    }

    void add(WireMessage message) {
        int bytes = message.batchedBytes();
        length += bytes;
        ByteBuffer last = chunk;
        if (last != null && bytes <= last.remaining()) {
            write(message, last);
        } else if (bytes <= PACKED_BYTES_MAX && parts.size() >= UNPACKED_COUNT) {
            chunk = ByteBuffer.allocate(CHUNK_BYTES);
            parts.add(chunk);
            write(message, chunk);
        } else {
            chunk = null;
            parts.add(message);
        }
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // each chunk is backed by a whole array, at offset 0
    public void writeTo(ByteBuf out) {
        ByteBuffer bytes = out.ensureWritable(length).nioBuffer(out.writerIndex(), length);
        for (Object part : parts) {
            if (part instanceof ByteBuffer packed) {
                bytes.put(packed.array(), 0, packed.position());
            } else {
                write((WireMessage) part, bytes);
            }
        }
        out.writerIndex(out.writerIndex() + length);
    }

    private static void write(WireMessage message, ByteBuffer out) {
        out.putInt(message.batchedBytes())
                .putLong(0) // the magic number and the checksum are 0; the broker computes the checksum
                .putLong(message.body().length) // two ints: the flag (0) and the body length
                .put(message.body())
                .putShort((short) message.properties().length)
                .put(message.properties());
    }
}
