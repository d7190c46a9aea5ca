package io.ternmq;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** The built-in partition selectors. */
public final class QueueSelectors {

    private QueueSelectors() {}

    /**
     * The default selector: hashes the ordering group or key if the message has one, and otherwise uses round-robin.
     *
     * @return a new selector
     */
    public static QueueSelector byKeyOrInTurn() {
        QueueSelector byKey = byKey();
        QueueSelector inTurn = inTurn();
        return new QueueSelector() {
            @Override
            public Partition select(Message message, List<Partition> partitions) {
                return (isBound(message) ? byKey : inTurn).select(message, partitions);
            }

            @Override
            public boolean isBound(Message message) {
                return byKey.isBound(message);
            }
        };
    }

    /**
     * Selects partitions round-robin.
     *
     * @return a new selector
     */
    public static QueueSelector inTurn() {
        AtomicInteger next = new AtomicInteger(ThreadLocalRandom.current().nextInt());
        return (message, partitions) -> partitions.get(Math.floorMod(next.getAndIncrement(), partitions.size()));
    }

    /**
     * Selects a random partition.
     *
     * @return the selector
     */
    public static QueueSelector random() {
        return (message, partitions) ->
                partitions.get(ThreadLocalRandom.current().nextInt(partitions.size()));
    }

    /**
     * Selects by the hash of the ordering group or, without one, of the first key. Messages with neither go to the
     * first partition.
     *
     * @return the selector
     */
    public static QueueSelector byKey() {
        return new QueueSelector() {
            @Override
            public Partition select(Message message, List<Partition> partitions) {
                return partitions.get(Math.floorMod(spread(message.routingKey().hashCode()), partitions.size()));
            }

            @Override
            public boolean isBound(Message message) {
                return !message.routingKey().isEmpty();
            }
        };
    }

    /**
     * Selects a partition on the broker with the lowest latency. A failed broker is avoided temporarily, and a slow
     * one for a time proportional to its latency.
     *
     * @return a new selector
     */
    public static QueueSelector leastLatency() {
        return new LeastLatencySelector(InstantSource.system());
    }

    /** Mixes the bits, because similar strings have similar hash codes. */
    private static int spread(int hash) {
        int mixed = hash * 0x9E3779B9;
        return mixed ^ (mixed >>> 16);
    }
}
