package io.ternmq.admin.problem;

import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** The limits of a node, or of one shard while this node leads it. Thread-safe. */
public final class Limits {
    private final Map<LimitKind, Limit> byKind = new EnumMap<>(LimitKind.class);

    public Limits(LongSupplier clockMs) {
        for (LimitKind kind : LimitKind.values()) {
            byKind.put(kind, new Limit(kind, clockMs));
        }
    }

    public Limit get(LimitKind kind) {
        return Objects.requireNonNull(byKind.get(kind));
    }

    /** A short form of {@link Limit#hit}. */
    public void hit(LimitKind kind, String client) {
        get(kind).hit(client);
    }

    Collection<Limit> all() {
        return byKind.values();
    }
}
