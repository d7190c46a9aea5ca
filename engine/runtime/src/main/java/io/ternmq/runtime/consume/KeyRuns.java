package io.ternmq.runtime.consume;

import io.ternmq.Partition;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.Ordering;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a consumer that keeps order. A run is the messages of one ordering key in one receive or read, which one handler
 * processes in sequence. Runs are kept short enough that the prefetch budget covers more keys than there are handlers.
 * Thread-safe.
 */
final class KeyRuns {

    /** Bounds the cost of a failure, which releases the rest of its run with one request per message. */
    static final int LENGTH_MAX = 256;

    private static final long DURATION_NS = PrefetchBudget.AHEAD.toNanos() / 2;
    /** In a fair group, a handler must soon be free for the key whose turn it is. */
    private static final long FAIR_DURATION_NS = 1_000_000;

    private static final int SMOOTHING = 8;

    private final int batchSize;

    /** The handlers' average time per message; 0 until it is known. Concurrent updates may lose a sample. */
    private volatile long messageNs;

    KeyRuns(int batchSize) {
        this.batchSize = batchSize;
    }

    /** Returns how many messages of one key to request: a whole number of batches, at least one. */
    int lengthMax(boolean isFair) {
        long averageNs = messageNs;
        long fitting = averageNs == 0 ? 0 : Math.min(LENGTH_MAX, (isFair ? FAIR_DURATION_NS : DURATION_NS) / averageNs);
        return batchSize * Math.max(1, (int) fitting / batchSize);
    }

    long messageNs() {
        return messageNs;
    }

    void onHandled(int count, long elapsedNs) {
        if (count > 0) {
            long sampleNs = Math.max(1, elapsedNs / count);
            long averageNs = messageNs;
            messageNs = averageNs == 0 ? sampleNs : averageNs + (sampleNs - averageNs) / SMOOTHING;
        }
    }

    /**
     * Splits messages into pieces, each of which one worker handles in sequence, in calls of up to the batch size. The
     * messages of a key that keeps its order are in one piece.
     */
    static <T> List<List<T>> pieces(
            List<T> messages, Function<T, StoredMessage> stored, Ordering ordering, int batchSize) {
        List<List<T>> runs = split(messages, stored, ordering);
        return ordering == Ordering.ALL || batchSize == 1 ? runs : pack(runs, batchSize);
    }

    /** Joins short runs, so that each result is one batch of several keys, or one key's run of any length. */
    private static <T> List<List<T>> pack(List<List<T>> runs, int batchSize) {
        List<List<T>> packed = new ArrayList<>();
        List<T> last = null;
        for (List<T> run : runs) {
            if (last != null && last.size() + run.size() <= batchSize) {
                last.addAll(run);
            } else {
                last = new ArrayList<>(run);
                packed.add(last);
            }
        }
        return packed;
    }

    /**
     * Splits messages into runs, in the order of their first messages. One that waits for no other is a run of its own.
     */
    static <T> List<List<T>> split(List<T> messages, Function<T, StoredMessage> stored, Ordering ordering) {
        List<List<T>> runs = new ArrayList<>();
        Map<Partition, Map<String, List<T>>> byPartition = new HashMap<>();
        @Nullable Partition partition = null;
        Map<String, List<T>> byKey = Map.of();
        for (T each : messages) {
            StoredMessage message = stored.apply(each);
            if (!message.partition().equals(partition)) {
                partition = message.partition();
                byKey = byPartition.computeIfAbsent(partition, any -> new HashMap<>());
            }
            String key = message.orderingKey();
            List<T> run =
                    ordering.covers(key) ? byKey.computeIfAbsent(key, any -> new ArrayList<>()) : new ArrayList<>(1);
            if (run.isEmpty()) {
                runs.add(run);
            }
            run.add(each);
        }
        return runs;
    }
}
