package io.ternmq.kafka.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.protocol.codec.Varints;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the primitive types of Kafka's protocol. Not thread-safe. */
public final class WireOutput {

    private static final int COPIED_BYTES_MAX = 4 * 1024;

    private final List<ByteBuffer> parts = new ArrayList<>();
    private ByteBuf out = Unpooled.buffer();

    public void int8(int value) {
        out.writeByte(value);
    }

    public void int16(int value) {
        out.writeShort(value);
    }

    public void int32(int value) {
        out.writeInt(value);
    }

    public void int64(long value) {
        out.writeLong(value);
    }

    public void string(@Nullable String value, boolean isCompact) {
        byte[] utf8 = value == null ? new byte[0] : value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > Short.MAX_VALUE) {
            throw new MalformedRequestException("string", utf8.length + " bytes", "at most " + Short.MAX_VALUE);
        }
        int length = value == null ? -1 : utf8.length;
        if (isCompact) {
            length(length, true);
        } else {
            int16(length);
        }
        out.writeBytes(utf8);
    }

    /** @param value must not change afterwards, because a large one is not copied */
    public void raw(ByteBuffer value) {
        if (value.remaining() <= COPIED_BYTES_MAX) {
            out.writeBytes(value.duplicate());
        } else {
            if (out.isReadable()) {
                parts.add(out.nioBuffer());
                out = Unpooled.buffer();
            }
            parts.add(value);
        }
    }

    /** Writes the length of an array or of bytes; -1 for null. */
    void length(int length, boolean isCompact) {
        if (!isCompact) {
            int32(length);
            return;
        }
        unsignedVarint(length + 1);
    }

    void unsignedVarint(int value) {
        Varints.write(this::int8, value);
    }

    public void noTaggedFields() {
        out.writeByte(0);
    }

    public static int sizeBytes(List<ByteBuffer> parts) {
        int bytes = 0;
        for (ByteBuffer part : parts) {
            bytes += part.remaining();
        }
        return bytes;
    }

    /** Returns everything written. Call once. */
    public List<ByteBuffer> finish() {
        parts.add(out.nioBuffer());
        return parts;
    }
}
