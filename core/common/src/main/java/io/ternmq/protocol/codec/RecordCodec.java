package io.ternmq.protocol.codec;

import java.lang.reflect.Type;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes records by {@linkplain io.ternmq.admin.WireName name}, so that one version of a record can decode another: an unknown component is
 * skipped, and a missing component is null, zero or empty. Components may be primitives, strings, enums, arrays, byte buffers,
 * lists, sets, maps, optionals, instants, durations, host addresses, records, and sealed interfaces of records. The
 * decoder creates only the types that the expected type declares; the input cannot make it create any other type.
 * Thread-safe.
 *
 * <p>Each value is a tag byte followed by the value's content. Numbers and lengths are zigzag varints. A name is
 * written once, and is referred to by its index afterwards.
 */
public final class RecordCodec {
    static final int NULL = 0;
    static final int FALSE = 1;
    static final int TRUE = 2;
    static final int INTEGER = 3;
    static final int DOUBLE = 4;
    static final int STRING = 5;
    static final int BYTES = 6;
    static final int LIST = 7;
    static final int MAP = 8;
    /** A type name, a component count, and a name and a value for each component. */
    static final int RECORD = 9;

    static final int DEPTH_MAX = 32;

    /** Maximum number of values in one input. It limits how much heap the decoding of many tiny values can use. */
    private static final int VALUES_MAX = 4_000_000;

    private RecordCodec() {}

    /** @throws IllegalArgumentException if the value contains an unsupported type */
    public static byte[] encode(@Nullable Object value) {
        var writer = new ValueWriter();
        writer.write(value, 0);
        return writer.toBytes();
    }

    /** @throws IllegalArgumentException if the bytes are malformed, or hold null or a value of another type */
    public static <T> T decode(byte[] bytes, Class<T> type) {
        Object value = decode(bytes, (Type) type);
        if (value == null) {
            throw new IllegalArgumentException("value: null (expected: " + type.getSimpleName() + ")");
        }
        return type.cast(value);
    }

    /** @throws IllegalArgumentException if the bytes are malformed, or hold a value of another type */
    public static @Nullable Object decode(byte[] bytes, Type type) {
        return decode(bytes, type, VALUES_MAX);
    }

    /** Like {@link #decode(byte[], Type)}, with a lower limit on the number of values, for input from clients. */
    public static @Nullable Object decode(byte[] bytes, Type type, int valuesMax) {
        return new ValueReader(bytes, valuesMax).readAll(DeclaredType.of(type, Map.of()));
    }

    /** Returns the first type argument with which a class implements a generic interface, directly or not. */
    public static Type typeArgument(Class<?> implementation, Class<?> genericInterface) {
        DeclaredType found = DeclaredType.of(implementation, Map.of()).supertype(genericInterface);
        if (found == null) {
            throw new IllegalArgumentException(implementation + " (expected: a " + genericInterface.getName() + ")");
        }
        return found.argument(0);
    }
}
