package io.ternmq.runtime.consume;

import io.ternmq.Partition;
import io.ternmq.engine.StoredMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The runs of an ordered consumer. A run is the messages of one ordering key in one receive, which one handler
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

    /** Splits messages into runs, in the order of their first messages. */
    static List<List<HeldMessage>> split(List<HeldMessage> messages) {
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
            List<HeldMessage> run = byKey.computeIfAbsent(message.orderingKey(), any -> new ArrayList<>());
            if (run.isEmpty()) {
                runs.add(run);
            }
            run.add(each);
        }
        return runs;
    }
}
