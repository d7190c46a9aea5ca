package io.ternmq.protocol.state;

import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.legacy.LegacyText;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An encoded value. A shard stores and replicates it without knowing its type. Immutable and thread-safe. */
public final class StateValue {
    /** The version of a value that has the {@linkplain LegacyText text of feature level 2}, in UTF-8. */
    public static final int TEXT_VERSION = 0;

    /** The version of a value in the encoding of {@link RecordCodec}. */
    static final int RECORD_VERSION = 1;

    private final int version;
    private final byte[] bytes;

    /** Weak, because the memory budget counts only the bytes. */
    private volatile @Nullable WeakReference<Object> decoded;

    /**
     * @param bytes not copied
     * @throws IllegalArgumentException if the version is unknown
     */
    public StateValue(int version, byte[] bytes) {
        if (version < TEXT_VERSION || version > RECORD_VERSION) {
            throw new IllegalArgumentException("version of state: " + version + " (expected: at most " + RECORD_VERSION
                    + "; the log was written by a newer TernMQ)");
        }
        this.version = version;
        this.bytes = bytes;
    }

    public static StateValue ofText(String text) {
        return new StateValue(TEXT_VERSION, text.getBytes(StandardCharsets.UTF_8));
    }

    public int version() {
        return version;
    }

    /** The caller must not change the result. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the content of a value of {@link #TEXT_VERSION}. */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static StateValue ofRecord(Object value) {
        return new StateValue(RECORD_VERSION, RecordCodec.encode(value));
    }

    /** Returns the value, which is shared and must not be changed. Throws if it is malformed. */
    public <V> V decode(StateKey<V> key) {
        Class<V> valueClass = key.type().valueClass();
        WeakReference<Object> cached = decoded;
        Object value = cached == null ? null : cached.get();
        if (value == null || !valueClass.isInstance(value)) {
            value = version == TEXT_VERSION
                    ? key.type().legacy().parse(key.id().names(), text())
                    : RecordCodec.decode(bytes, valueClass);
            decoded = new WeakReference<>(value);
        }
        return valueClass.cast(value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateValue value && version == value.version && Arrays.equals(bytes, value.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the fields with their names, including any secrets. */
    public String describe() {
        return version == TEXT_VERSION ? text() : describe(RecordCodec.decode(bytes, Object.class));
    }

    private static String describe(@Nullable Object value) {
        if (value instanceof Map<?, ?> fields) {
            return fields.entrySet().stream()
                    .map(field -> field.getKey() + "=" + describe(field.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return value instanceof byte[] content ? "(" + content.length + " bytes)" : String.valueOf(value);
    }
}
