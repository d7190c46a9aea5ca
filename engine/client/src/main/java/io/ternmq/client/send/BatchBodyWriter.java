package io.ternmq.client.send;

import io.netty.buffer.ByteBuf;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.protocol.batch.ClientBatchWriter;
import io.ternmq.protocol.message.BatchBody;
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
     * The batch's content. Each part is a {@link WireMessage}, or a {@link Chunk}.
     */
    private final List<Object> parts = new ArrayList<>();

    private final boolean hasBornTimes;
    private @Nullable Chunk chunk;
    private int length;
    private int count;

    BatchBodyWriter(List<WireMessage> messages) {
        this(messages, false);
    }

    /** @param hasBornTimes whether to write each message's timestamp */
    BatchBodyWriter(List<WireMessage> messages, boolean hasBornTimes) {
        this.hasBornTimes = hasBornTimes;
        this.count = messages.size();
        for (WireMessage message : messages) {
            parts.add(message);
            length += message.batchedBytes();
        }
    }

    void add(WireMessage message) {
        int bytes = message.batchedBytes();
        length += bytes;
        count++;
        if (chunk == null || bytes > CHUNK_BYTES - chunk.length) {
            chunk = !hasBornTimes && bytes <= PACKED_BYTES_MAX && parts.size() >= UNPACKED_COUNT ? new Chunk() : null;
            parts.add(chunk != null ? chunk : message);
        }
        if (chunk != null) {
            chunk.add(message);
        }
    }

    int count() {
        return count;
    }

    boolean hasBornTimes() {
        return hasBornTimes;
    }

    /** Returns false if a record batch cannot hold one of the messages. */
    boolean tryCopyTo(ClientBatchWriter batch) {
        batch.begin();
        for (Object part : parts) {
            if (!(part instanceof Chunk packed ? packed.tryCopyTo(batch) : tryCopy((WireMessage) part, batch))) {
                return false;
            }
        }
        return true;
    }

    private static boolean tryCopy(WireMessage message, ClientBatchWriter batch) {
        return message.flag() == 0
                && batch.tryAdd(
                        message.body(), 0, message.body().length, message.properties(), 0, message.properties().length);
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public void writeTo(ByteBuf out) {
        ByteBuffer bytes = out.ensureWritable(length).nioBuffer(out.writerIndex(), length);
        for (Object part : parts) {
            if (part instanceof Chunk packed) {
                bytes.put(packed.bytes, 0, packed.length);
            } else {
                write((WireMessage) part, bytes);
            }
        }
        out.writerIndex(out.writerIndex() + length);
    }

    private void write(WireMessage message, ByteBuffer out) {
        out.putInt(message.batchedBytes())
                .putLong(hasBornTimes ? message.bornMs() : 0) // brokers ignore the magic number and the checksum
                .putInt(message.flag())
                .putInt(message.body().length)
                .put(message.body())
                .putShort(
                        message.properties().length > Short.MAX_VALUE
                                ? BatchBody.WIDE_LENGTH
                                : (short) message.properties().length)
                .put(message.properties());
    }

    /** Encoded messages. Every size in a chunk fits two bytes, so the rest of each header keeps its initial zeros. */
    private static final class Chunk {
        final byte[] bytes = new byte[CHUNK_BYTES];
        int length;

        void add(WireMessage message) {
            putShort(length + Short.BYTES, message.batchedBytes());
            append(length + WireMessage.BATCHED_FIXED_BYTES - 2 * Short.BYTES, message.body());
            append(length, message.properties());
        }

        boolean tryCopyTo(ClientBatchWriter batch) {
            for (int at = 0; at < length; ) {
                int body = at + WireMessage.BATCHED_FIXED_BYTES - Short.BYTES;
                int properties = body + lengthOf(body) + Short.BYTES;
                if (!batch.tryAdd(bytes, body, lengthOf(body), bytes, properties, lengthOf(properties))) {
                    return false;
                }
                at = properties + lengthOf(properties);
            }
            return true;
        }

        private int lengthOf(int field) {
            return (bytes[field - 2] << Byte.SIZE) | Byte.toUnsignedInt(bytes[field - 1]);
        }

        private void append(int index, byte[] field) {
            putShort(index, field.length);
            System.arraycopy(field, 0, bytes, index + Short.BYTES, field.length);
            length = index + Short.BYTES + field.length;
        }

        private void putShort(int index, int value) {
            bytes[index] = (byte) (value >> Byte.SIZE);
            bytes[index + 1] = (byte) value;
        }
    }
}
