package io.ternmq.protocol.codec;

import io.ternmq.admin.WireNames;
import io.ternmq.protocol.message.HostAddress;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

final class ValueWriter {
    private static final int LARGE_BYTES = 16 * 1024;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final Map<String, Integer> names = new HashMap<>();
    private final List<Large> large = new ArrayList<>();
    private int length;

    /** A large array to insert at this index of the buffer. It is copied only once, directly into the result. */
    private record Large(int index, ByteBuffer content) {}

    byte[] toBytes() {
        int total = length;
        for (Large part : large) {
            total = Math.addExact(total, part.content.remaining());
        }
        ByteBuffer result = ByteBuffer.allocate(total);
        int from = 0;
        for (Large part : large) {
            result.put(buffer.byteArray(), from, part.index - from).put(part.content.duplicate());
            from = part.index;
        }
        return result.put(buffer.byteArray(), from, length - from).array();
    }

    void write(@Nullable Object original, int depth) {
        if (depth > RecordCodec.DEPTH_MAX) {
            throw new IllegalArgumentException(
                    "depth: " + depth + " (expected: at most " + RecordCodec.DEPTH_MAX + ")");
        }
        Object value = simplify(original);
        if (value == null) {
            tag(RecordCodec.NULL);
            return;
        }
        switch (value) {
            case String text -> {
                tag(RecordCodec.STRING);
                bytes(text.getBytes(StandardCharsets.UTF_8));
            }
            case Long _, Integer _, Short _, Byte _ -> {
                tag(RecordCodec.INTEGER);
                number(((Number) value).longValue());
            }
            case Double _, Float _ -> {
                tag(RecordCodec.DOUBLE);
                number(Double.doubleToLongBits(((Number) value).doubleValue()));
            }
            case Boolean flag -> tag(flag ? RecordCodec.TRUE : RecordCodec.FALSE);
            case byte[] content -> {
                tag(RecordCodec.BYTES);
                bytes(content);
            }
            case ByteBuffer content -> {
                tag(RecordCodec.BYTES);
                bytes(content);
            }
            default -> writeComposite(value, depth + 1);
        }
    }

    private static @Nullable Object simplify(@Nullable Object value) {
        return switch (value) {
            case Enum<?> constant -> WireNames.of(constant);
            case Instant instant -> IsoInstants.format(instant);
            case Duration duration -> duration.toString();
            case Optional<?> optional -> simplify(optional.orElse(null));
            case OptionalLong optional -> optional.isPresent() ? optional.getAsLong() : null;
            case OptionalInt optional -> optional.isPresent() ? optional.getAsInt() : null;
            case OptionalDouble optional -> optional.isPresent() ? optional.getAsDouble() : null;
            case HostAddress address -> {
                var encoded = new ExpandableArrayBuffer(address.encodedLength());
                yield Arrays.copyOf(encoded.byteArray(), address.encode(encoded, 0));
            }
            case null, default -> value;
        };
    }

    private void writeComposite(Object value, int depth) {
        if (value instanceof Record) {
            RecordShape shape = RecordShape.of(value.getClass());
            tag(RecordCodec.RECORD);
            name(shape.name);
            number(shape.names.size());
            for (int i = 0; i < shape.names.size(); i++) {
                name(shape.names.get(i));
                write(shape.get(value, i), depth);
            }
        } else if (value instanceof Collection<?> elements) {
            writeComposite(elements.toArray(), depth); // a snapshot, so that the count matches the elements
        } else if (value.getClass().isArray()) {
            int count = Array.getLength(value);
            tag(RecordCodec.LIST);
            number(count);
            for (int i = 0; i < count; i++) {
                write(Array.get(value, i), depth);
            }
        } else if (value instanceof Map<?, ?> map) {
            Map<?, ?> snapshot = new LinkedHashMap<>(map);
            tag(RecordCodec.MAP);
            number(snapshot.size());
            snapshot.forEach((key, entry) -> {
                write(key, depth);
                write(entry, depth);
            });
        } else {
            throw new IllegalArgumentException(value.getClass() + " (expected: a type that RecordCodec supports)");
        }
    }

    private void name(String name) {
        Integer index = names.get(name);
        number(index == null ? -1 : index);
        if (index == null) {
            names.put(name, names.size());
            bytes(name.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void bytes(byte[] content) {
        bytes(ByteBuffer.wrap(content));
    }

    private void bytes(ByteBuffer content) {
        int count = content.remaining();
        number(count);
        if (count >= LARGE_BYTES) {
            large.add(new Large(length, content));
        } else {
            buffer.putBytes(length, content, content.position(), count);
            length += count;
        }
    }

    private void number(long value) {
        buffer.checkLimit(length + Varints.BYTES_MAX);
        length = Varints.write(buffer.byteArray(), length, Varints.zigzag(value));
    }

    private void tag(int value) {
        buffer.putByte(length++, (byte) value);
    }
}
