package io.ternmq.shard.state;

import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.shard.record.ProducerBatchStored;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An idempotent producer's epoch and latest batches in one partition. Shard thread only. */
public final class ProducerState {
    /** Kafka's clients have at most this many batches in flight. */
    private static final int BATCHES_MAX = 5;

    /** Oldest first; all of one epoch. */
    private final ArrayDeque<ProducerBatchStored> batches = new ArrayDeque<>(BATCHES_MAX);

    // Neither is stored. After a checkpoint, the state counts as that of a plain producer that wrote at its last
    // renewal.
    private boolean isTransactional;
    private long writtenMs;

    public boolean isTransactional() {
        return isTransactional;
    }

    /** Returns when the producer last wrote. The time of its {@link #last} batch is later if it has been renewed. */
    public long writtenMs() {
        return writtenMs;
    }

    /** Returns its batches, oldest first. */
    public List<ProducerBatchStored> batches() {
        return List.copyOf(batches);
    }

    public int epoch() {
        return last().sequence().epoch();
    }

    public int nextSequence() {
        return (last().sequence().first() + last().count()) & Integer.MAX_VALUE;
    }

    /** Returns the stored batch that the given one repeats, or null. */
    public @Nullable ProducerBatchStored find(ProducerSequence sequence, int count) {
        for (ProducerBatchStored batch : batches) {
            if (batch.count() == count && batch.sequence().equals(sequence)) {
                return batch;
            }
        }
        return null;
    }

    public ProducerBatchStored last() {
        return batches.getLast();
    }

    void add(ProducerBatchStored batch, boolean isInTransaction) {
        if (find(batch.sequence(), batch.count()) == null) {
            isTransactional = isInTransaction;
            writtenMs = batch.timeMs();
        }
        if (!batches.isEmpty() && epoch() != batch.sequence().epoch()) {
            batches.clear();
        } else if (batches.size() == BATCHES_MAX) {
            batches.removeFirst();
        }
        batches.addLast(batch);
    }

    void forEach(Consumer<ProducerBatchStored> action) {
        batches.forEach(action);
    }
}
