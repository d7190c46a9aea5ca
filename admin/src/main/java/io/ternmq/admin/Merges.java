package io.ternmq.admin;

import java.util.List;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Combines the lists that several shards return. */
public final class Merges {
    private Merges() {}

    public static <T> List<T> concat(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).toList();
    }

    /** Merges the items that have the same key, and sorts the result by key. */
    public static <T> List<T> byKey(Stream<T> items, Function<T, String> key, BinaryOperator<T> merge) {
        return List.copyOf(items.collect(Collectors.toMap(key, item -> item, merge, TreeMap::new))
                .values());
    }

    /** Like {@link #concat}, but accepts null lists. Returns null only if both lists are null. */
    static <T> @Nullable List<T> concatNullable(@Nullable List<T> one, @Nullable List<T> other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return concat(one, other);
    }
}
