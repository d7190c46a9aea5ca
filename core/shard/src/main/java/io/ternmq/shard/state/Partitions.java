package io.ternmq.shard.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Hash-partitions the state by name or position, so that a checkpoint can be written one part at a time between
 * batches. Unrelated to topic partitions.
 */
final class Partitions {
    /** A power of two, fixed by the checkpoint format. */
    static final int COUNT = 64;

    private Partitions() {}

    /** Returns one empty map per partition. */
    static <V> List<Map<String, V>> maps() {
        List<Map<String, V>> maps = new ArrayList<>(COUNT);
        for (int part = 0; part < COUNT; part++) {
            maps.add(new HashMap<>());
        }
        return maps;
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
