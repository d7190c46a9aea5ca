package io.ternmq.protocol.partition;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The ordering keys of the messages before a {@linkplain Fences fence} that a group has not acknowledged.
 *
 * @param anyKey whether they could have any key, for example because some have not been read
 * @param keys their {@linkplain #hash hashes}; empty with {@code anyKey}
 */
public record Unfinished(boolean anyKey, Set<Long> keys) {
    public static final Unfinished NONE = new Unfinished(false, Set.of());
    public static final Unfinished ANY_KEY = new Unfinished(true, Set.of());

    /** With more keys than this, all keys count as unfinished. */
    public static final int KEYS_MAX = 4_096;

    private static final long NO_KEY = 1_125_899_906_842_597L;

    /** The messages without an ordering key count as one key, because their first keys move between partitions too. */
    public static Unfinished of(Set<Long> keys) {
        return keys.size() > KEYS_MAX ? ANY_KEY : new Unfinished(false, Set.copyOf(keys));
    }

    /** Returns the hash by which ordering keys are compared. A collision only delays messages. */
    public static long hash(@Nullable String key) {
        long hash = NO_KEY;
        for (int i = 0; key != null && i < key.length(); i++) {
            hash = 31 * hash + key.charAt(i);
        }
        return hash;
    }

    public boolean isEmpty() {
        return !anyKey && keys.isEmpty();
    }

    boolean includes(long key) {
        return anyKey || keys.contains(key);
    }

    public Unfinished plus(Unfinished other) {
        if (anyKey || other.anyKey) {
            return ANY_KEY;
        }
        Set<Long> both = new HashSet<>(keys);
        both.addAll(other.keys);
        return of(both);
    }

    /** Adds up the elements of two lists of the same length. */
    public static List<Unfinished> plus(List<Unfinished> first, List<Unfinished> second) {
        return IntStream.range(0, first.size())
                .mapToObj(i -> first.get(i).plus(second.get(i)))
                .toList();
    }
}
