package io.ternmq.protocol.codec;

import io.ternmq.admin.WireNames;
import io.ternmq.protocol.message.HostAddress;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

final class ValueReader {
    private static final ClassValue<Class<?>> BOXES = new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> primitive) {
            return MethodType.methodType(primitive).wrap().returnType();
        }
    };

    private final byte[] input;
    private final int valuesMax;
    private final List<String> names = new ArrayList<>();
    private int position;
    private int valueCount;

    ValueReader(byte[] input, int valuesMax) {
        this.valuesMax = valuesMax;
        this.input = input;
    }

    @Nullable
    Object readAll(DeclaredType type) {
        Object value = read(type, 0);
        if (position != input.length) {
            throw malformed((input.length - position) + " more bytes", "the end");
        }
        return value;
    }

    private @Nullable Object read(DeclaredType type, int depth) {
        if (depth > RecordCodec.DEPTH_MAX || ++valueCount > valuesMax) {
            throw malformed("too many values", valuesMax + " at most, " + RecordCodec.DEPTH_MAX + " levels deep");
        }
        Class<?> raw = type.raw();
        if (raw == Optional.class) {
            return Optional.ofNullable(read(type.argument(0), depth));
        }
        int tag = nextByte();
        if (tag == RecordCodec.NULL) {
            return absent(raw);
        }
        Object value = switch (tag) {
            case RecordCodec.FALSE, RecordCodec.TRUE -> tag == RecordCodec.TRUE;
            case RecordCodec.INTEGER -> integer(number(), raw);
            case RecordCodec.DOUBLE -> decimal(Double.longBitsToDouble(number()), raw);
            case RecordCodec.STRING -> text(string(), raw);
            case RecordCodec.BYTES -> binary(bytes(), raw);
            case RecordCodec.LIST -> list(type, depth + 1);
            case RecordCodec.MAP -> map(type, depth + 1);
            case RecordCodec.RECORD -> record(type, depth + 1);
            default -> throw malformed("tag " + tag, "0.." + RecordCodec.RECORD);
        };
        if (!boxed(raw).isInstance(value)) {
            throw malformed(value.getClass().getSimpleName(), raw.getSimpleName());
        }
        return value;
    }

    private static Class<?> boxed(Class<?> raw) {
        return raw.isPrimitive() ? BOXES.get(raw) : raw;
    }

    private static @Nullable Object absent(Class<?> raw) {
        if (raw.isPrimitive()) {
            return Array.get(Array.newInstance(raw, 1), 0);
        } else if (raw == Optional.class) {
            return Optional.empty();
        } else if (raw == OptionalLong.class) {
            return OptionalLong.empty();
        } else if (raw == OptionalInt.class) {
            return OptionalInt.empty();
        }
        return raw == OptionalDouble.class ? OptionalDouble.empty() : null;
    }

    private static @Nullable Object missing(Class<?> raw) {
        if (raw == List.class || raw == Collection.class) {
            return List.of();
        } else if (raw == Set.class) {
            return Set.of();
        } else if (raw == Map.class) {
            return Map.of();
        } else if (raw == ByteBuffer.class) {
            return ByteBuffer.allocate(0);
        }
        return raw.isArray() ? Array.newInstance(raw.getComponentType(), 0) : absent(raw);
    }

    private static Object integer(long value, Class<?> raw) {
        if (raw == OptionalLong.class) {
            return OptionalLong.of(value);
        } else if (raw == OptionalInt.class && value == (int) value) {
            return OptionalInt.of((int) value);
        } else if ((raw == int.class || raw == Integer.class) && value == (int) value) {
            return (int) value;
        } else if ((raw == short.class || raw == Short.class) && value == (short) value) {
            return (short) value;
        } else if ((raw == byte.class || raw == Byte.class) && value == (byte) value) {
            return (byte) value;
        }
        return value;
    }

    private static Object decimal(double value, Class<?> raw) {
        if (raw == float.class || raw == Float.class) {
            return (float) value;
        }
        return raw == OptionalDouble.class ? OptionalDouble.of(value) : (Object) value;
    }

    private Object text(String value, Class<?> raw) {
        if (raw.isEnum()) {
            List<String> constants = WireNames.ofConstants(raw);
            int index = constants.indexOf(value);
            if (index < 0) {
                throw malformed("'" + value + "'", "one of " + constants);
            }
            return raw.getEnumConstants()[index];
        }
        try {
            if (raw == Instant.class) {
                return IsoInstants.parse(value);
            }
            return raw == Duration.class ? Duration.parse(value) : value;
        } catch (DateTimeException e) {
            throw malformed("'" + value + "'", raw.getSimpleName());
        }
    }

    private static Object binary(byte[] value, Class<?> raw) {
        if (raw == ByteBuffer.class) {
            return ByteBuffer.wrap(value);
        }
        return raw == HostAddress.class ? address(value) : value;
    }

    private static HostAddress address(byte[] encoded) {
        int portAt = Math.max(0, encoded.length - Integer.BYTES);
        int port = portAt == 0 ? 0 : ByteBuffer.wrap(encoded).getInt(portAt);
        return HostAddress.of(Arrays.copyOf(encoded, portAt), port);
    }

    private Object list(DeclaredType type, int depth) {
        List<@Nullable Object> elements = new ArrayList<>();
        for (int i = count(); i > 0; i--) {
            elements.add(read(type.argument(0), depth));
        }
        if (type.raw().isArray()) {
            Object array = Array.newInstance(type.raw().getComponentType(), elements.size());
            for (int i = 0; i < elements.size(); i++) {
                Array.set(array, i, elements.get(i));
            }
            return array;
        }
        return type.raw() == Set.class ? new LinkedHashSet<>(elements) : elements;
    }

    private Object map(DeclaredType type, int depth) {
        boolean isSorted = SortedMap.class.isAssignableFrom(type.raw());
        Map<Object, @Nullable Object> map = isSorted ? new TreeMap<>() : new LinkedHashMap<>();
        for (int i = count(); i > 0; i--) {
            Object key = read(type.argument(0), depth);
            if (key == null) {
                throw malformed("null", "a map key");
            }
            map.put(key, read(type.argument(1), depth));
        }
        return map;
    }

    private Object record(DeclaredType declared, int depth) {
        String name = name();
        if (declared.raw() == Object.class) {
            Map<String, @Nullable Object> components = new LinkedHashMap<>();
            for (int i = count(); i > 0; i--) {
                components.put(name(), read(DeclaredType.ANY, depth));
            }
            return components;
        }
        Class<?> raw = declared.raw().isRecord() ? declared.raw() : permitted(declared.raw(), name);
        if (raw == null) {
            throw malformed("record " + name, declared.raw().getSimpleName());
        }
        boolean sharesArguments =
                raw.getTypeParameters().length == declared.arguments().size();
        RecordShape shape = RecordShape.of(raw);
        List<DeclaredType> types = shape.types(sharesArguments ? declared.arguments() : List.of());
        @Nullable Object[] values = new Object[shape.names.size()];
        boolean[] isPresent = new boolean[values.length];
        for (int i = count(); i > 0; i--) {
            int index = shape.indexOf(name());
            Object value = read(index < 0 ? DeclaredType.ANY : types.get(index), depth);
            if (index >= 0) {
                values[index] = value;
                isPresent[index] = true;
            }
        }
        for (int i = 0; i < values.length; i++) {
            if (!isPresent[i]) {
                values[i] = missing(types.get(i).raw());
            }
        }
        return shape.create(values);
    }

    private static @Nullable Class<?> permitted(Class<?> type, String name) {
        if (!type.isSealed()) {
            return type.isRecord() && WireNames.of(type).equals(name) ? type : null;
        }
        for (Class<?> subtype : type.getPermittedSubclasses()) {
            Class<?> found = permitted(subtype, name);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private String name() {
        long index = number();
        if (index == -1) {
            names.add(string());
            return names.get(names.size() - 1);
        }
        if (index < 0 || index >= names.size()) {
            throw malformed("name " + index, "one of " + names.size() + " earlier names");
        }
        return names.get((int) index);
    }

    private String string() {
        int count = count();
        position += count;
        return new String(input, position - count, count, StandardCharsets.UTF_8);
    }

    private byte[] bytes() {
        int count = count();
        position += count;
        return Arrays.copyOfRange(input, position - count, position);
    }

    private int count() {
        long count = number();
        if (count < 0 || count > input.length - position) {
            throw malformed("length " + count, "0.." + (input.length - position));
        }
        return (int) count;
    }

    private long number() {
        int start = position;
        int end = Varints.end(input, start, input.length, Varints.BYTES_MAX);
        if (end < 0) {
            throw input.length - start < Varints.BYTES_MAX
                    ? malformed("the end", "more bytes")
                    : malformed("a longer number", "at most 64 bits");
        }
        position = end;
        return Varints.unzigzag(Varints.read(input, start, end));
    }

    private int nextByte() {
        if (position == input.length) {
            throw malformed("the end", "more bytes");
        }
        return input[position++] & 0xFF;
    }

    private IllegalArgumentException malformed(String found, String expected) {
        return new IllegalArgumentException(
                "value at byte " + position + ": " + found + " (expected: " + expected + ")");
    }
}
