package io.ternmq.runtime.consume;

import io.ternmq.Partition;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.Ordering;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a consumer that keeps order. A run is the messages of one ordering key in one receive, which one handler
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

    /** Joins short runs, so that each result is one batch of several keys, or one key's run of any length. */
    static List<List<HeldMessage>> pack(List<List<HeldMessage>> runs, int batchSize) {
        List<List<HeldMessage>> packed = new ArrayList<>();
        List<HeldMessage> last = null;
        for (List<HeldMessage> run : runs) {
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
    static List<List<HeldMessage>> split(List<HeldMessage> messages, Ordering ordering) {
        List<List<HeldMessage>> runs = new ArrayList<>();
        Map<Partition, Map<String, List<HeldMessage>>> byPartition = new HashMap<>();
        @Nullable Partition partition = null;
        Map<String, List<HeldMessage>> byKey = Map.of();
        for (HeldMessage each : messages) {
            StoredMessage message = each.message();
            if (!message.partition().equals(partition)) {
                partition = message.partition();
                byKey = byPartition.computeIfAbsent(partition, any -> new HashMap<>());
            }
            String key = message.orderingKey();
            List<HeldMessage> run =
                    ordering.covers(key) ? byKey.computeIfAbsent(key, any -> new ArrayList<>()) : new ArrayList<>(1);
            if (run.isEmpty()) {
                runs.add(run);
            }
            run.add(each);
        }
        return runs;
    }
}
