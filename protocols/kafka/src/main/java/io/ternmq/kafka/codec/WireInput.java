package io.ternmq.kafka.codec;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.codec.Varints;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the primitive types of Kafka's protocol, and checks each length before it allocates. Not thread-safe. */
public final class WireInput {

    /** The most elements in all arrays of one request. Each becomes an object, however small its encoding is. */
    public static final int ELEMENTS_MAX = LimitKind.followHeap(2 << 10, 100_000, 2_000_000);

    /** The most bytes in all strings of one request. They are copied, and most are repeated in the response. */
    private static final int TEXT_BYTES_MAX = 8 << 20;

    private final ByteBuffer bytes;
    private int elements;
    private int textBytes;

    /** @param bytes must have an array */
    public WireInput(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    public int remaining() {
        return bytes.remaining();
    }

    /** Returns the number of array elements read so far. */
    public int elements() {
        return elements;
    }

    public byte int8() {
        return require(Byte.BYTES).get();
    }

    public short int16() {
        return require(Short.BYTES).getShort();
    }

    public int int32() {
        return require(Integer.BYTES).getInt();
    }

    public long int64() {
        return require(Long.BYTES).getLong();
    }

    int unsignedVarint() {
        int start = bytes.arrayOffset() + require(1).position();
        int end = Varints.end(bytes.array(), start, start + bytes.remaining(), Varints.INT_BYTES_MAX);
        long value = end < 0 ? -1 : Varints.read(bytes.array(), start, end);
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new MalformedRequestException(
                    "varint", value < 0 ? "unterminated" : value, "at most " + Integer.MAX_VALUE);
        }
        bytes.position(end - bytes.arrayOffset());
        return (int) value;
    }

    public @Nullable String string(boolean isCompact) {
        int length = isCompact ? unsignedVarint() - 1 : int16();
        if (length > Short.MAX_VALUE) {
            throw new MalformedRequestException("string", length + " bytes", "at most " + Short.MAX_VALUE);
        }
        textBytes += Math.max(0, length);
        if (textBytes > TEXT_BYTES_MAX) {
            throw new MalformedRequestException(
                    "strings", textBytes + " bytes", "at most " + TEXT_BYTES_MAX + " in a request");
        }
        ByteBuffer text = slice(length);
        return text == null ? null : new String(text.array(), text.arrayOffset(), length, StandardCharsets.UTF_8);
    }

    /** Returns a view of the input, not a copy. */
    @Nullable
    ByteBuffer bytes(boolean isCompact) {
        return slice(isCompact ? unsignedVarint() - 1 : int32());
    }

    /** Returns the length of an array; negative for null. */
    int count(boolean isCompact) {
        int count = isCompact ? unsignedVarint() - 1 : int32();
        if (count > ELEMENTS_MAX - elements) {
            throw new MalformedRequestException(
                    "array elements", (long) elements + count, "at most " + ELEMENTS_MAX + " in a request");
        }
        require(count);
        elements += Math.max(0, count);
        return count;
    }

    /** Reads the size of a tagged field, and returns its content. */
    WireInput taggedContent() {
        return new WireInput(Objects.requireNonNull(slice(unsignedVarint())));
    }

    /** Skips the tagged fields, all of which are optional. */
    public void skipTaggedFields() {
        for (int count = unsignedVarint(); count > 0; count--) {
            unsignedVarint();
            slice(unsignedVarint());
        }
    }

    private @Nullable ByteBuffer slice(int length) {
        if (length < 0) {
            return null;
        }
        ByteBuffer slice = require(length).slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        return slice;
    }

    private ByteBuffer require(int length) {
        if (length > bytes.remaining()) {
            throw new MalformedRequestException("remaining bytes", bytes.remaining(), "at least " + length);
        }
        return bytes;
    }
}
