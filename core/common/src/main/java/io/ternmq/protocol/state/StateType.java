package io.ternmq.protocol.state;

import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.protocol.legacy.LegacyWords;
import io.ternmq.protocol.legacy.TextForm;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link StateKind} the Java type of its values, which can be whatever {@link RecordCodec} encodes. A record may
 * gain components; to rename one, keep its stored name with {@link io.ternmq.admin.WireName}. Keep each type, or its
 * only key, in a constant, where the build finds it and pins those names. Thread-safe.
 */
public final class StateType<V> {
    private final StateKind kind;
    private final Class<V> valueClass;
    private final @Nullable LegacyText<V> legacy;

    private StateType(StateKind kind, Class<V> valueClass, @Nullable LegacyText<V> legacy) {
        this.kind = kind;
        this.valueClass = valueClass;
        this.legacy = legacy;
    }

    /** Declares a kind that feature level 2 lacks, or stores as {@link LegacyWords}. */
    public static <V> StateType<V> of(StateKind kind, Class<V> valueClass) {
        return new StateType<>(kind, valueClass, null);
    }

    public static <V> StateType<V> of(StateKind kind, Class<V> valueClass, LegacyText<V> legacy) {
        return new StateType<>(kind, valueClass, legacy);
    }

    /** @param names the same number for all keys of the kind; none if it has only one row */
    public StateKey<V> key(String... names) {
        return new StateKey<>(this, new StateId(kind, List.of(names)));
    }

    public StateKind kind() {
        return kind;
    }

    public Class<V> valueClass() {
        return valueClass;
    }

    LegacyText<V> legacy() {
        return legacy == null ? new LegacyWords<>(valueClass) : legacy;
    }

    public StateValue encode(V value) {
        return StateValue.ofRecord(value);
    }

    /** Returns the text that a database stores, or that nodes exchange. Only the kinds that need one have it. */
    public String format(V value) {
        if (legacy() instanceof TextForm<V> form) {
            return form.format(value);
        }
        throw new IllegalArgumentException("state: " + kind + " (expected: a kind that is written as text)");
    }
}
