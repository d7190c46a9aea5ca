package io.ternmq.shard.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Hashes the state by name or position, so that a checkpoint can be written one bucket at a time between
 * batches.
 */
final class StateBuckets {
    /** A power of two, fixed by the checkpoint format. */
    static final int COUNT = 64;

    private StateBuckets() {}

    static <V> List<Map<String, V>> maps() {
        return Stream.<Map<String, V>>generate(HashMap::new).limit(COUNT).toList();
    }

    static int of(String name) {
        int hash = name.hashCode();
        return (hash ^ (hash >>> 16)) & (COUNT - 1);
    }

    static int of(long position) {
        long mixed = position * 0x9E37_79B9_7F4A_7C15L;
        return (int) (mixed >>> 32) & (COUNT - 1);
    }
}
