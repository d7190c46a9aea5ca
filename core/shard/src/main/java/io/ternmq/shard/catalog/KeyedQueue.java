package io.ternmq.shard.catalog;

/** Maps an ordering key to a queue when the producer leaves the choice to the broker. */
public final class KeyedQueue {
    private static final long MULTIPLIER = 2_862_933_555_777_941_757L;
    private static final int SHIFT = 33;

    private KeyedQueue() {}

    /**
     * Jump consistent hash: growing a topic by one queue to n queues moves only 1/n of the keys.
     *
     * @param queues the queue count; 1 or more
     * @return 0 to {@code queues} - 1, stable for a given key
     */
    public static int of(String key, int queues) {
        long state = key.hashCode();
        long queue = 0;
        long next = 0;
        while (next < queues) {
            queue = next;
            state = state * MULTIPLIER + 1;
            next = (long) ((queue + 1) * ((double) (1L << 31) / ((state >>> SHIFT) + 1)));
        }
        return (int) queue;
    }
}
