package io.ternmq.shard.state;

import io.ternmq.shard.record.ProducerBatchStored;
import io.ternmq.shard.record.ProducerChange;
import io.ternmq.shard.record.ProducersExpired;
import io.ternmq.shard.record.RecordOutput;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of each idempotent producer in each partition. Shard thread only. */
public final class ProducerTable {
    /**
     * Precedes each batch in a checkpoint. It stands where older versions expect the length of a name, so they reject
     * the checkpoint.
     */
    static final int CHECKPOINT_MARKER = -1;

    /** In each map, the producer that has been idle the longest comes first. */
    private final List<Map<Key, ProducerState>> buckets = Stream.<Map<Key, ProducerState>>generate(LinkedHashMap::new)
            .limit(StateBuckets.COUNT)
            .toList();

    private long heapBytes;

    /** Comparable, so that ids chosen to collide cannot slow down a hash table. */
    public record Key(int queueNo, long producerId) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return queueNo == other.queueNo
                    ? Long.compare(producerId, other.producerId)
                    : Integer.compare(queueNo, other.queueNo);
        }
    }

    public @Nullable ProducerState get(String topic, Key key) {
        return buckets.get(StateBuckets.of(topic)).get(key);
    }

    /** Returns each producer's latest batch in each of the topic's queues. */
    public List<ProducerBatchStored> lastBatches(String topic) {
        return buckets.get(StateBuckets.of(topic)).values().stream()
                .map(producer -> producer.last().at(producer.writtenMs()))
                .filter(batch -> batch.topic().equals(topic))
                .toList();
    }

    public boolean isEmpty() {
        return heapBytes == 0;
    }

    /** Returns whether any producer last wrote to a partition before this time. */
    public boolean hasIdle(long beforeMs) {
        for (Map<Key, ProducerState> producers : buckets) {
            if (!producers.isEmpty()
                    && producers.values().iterator().next().last().timeMs() < beforeMs) {
                return true;
            }
        }
        return false;
    }

    /** Returns the states that {@link ProducersExpired} would drop with this time. */
    public Stream<ProducerState> idle(long beforeMs) {
        return buckets.stream()
                .flatMap(producers -> producers.values().stream()
                        .takeWhile(producer -> producer.last().timeMs() < beforeMs));
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** @param isUnapplied tests whether a state bucket lacks this change */
    void apply(ProducerChange change, ProducerTransactions transactions, IntPredicate isUnapplied) {
        if (change instanceof ProducerBatchStored batch && isUnapplied.test(StateBuckets.of(batch.topic()))) {
            add(batch, transactions.get(batch.sequence().producerId()) != null);
        } else if (change instanceof ProducersExpired expired) {
            IntStream.range(0, StateBuckets.COUNT).filter(isUnapplied).forEach(i -> expire(i, expired.beforeMs()));
        }
    }

    void add(ProducerBatchStored batch, boolean isInTransaction) {
        Map<Key, ProducerState> producers = buckets.get(StateBuckets.of(batch.topic()));
        Key key = new Key(batch.queueNo(), batch.sequence().producerId());
        ProducerState producer = producers.remove(key);
        if (producer == null) {
            producer = new ProducerState();
            heapBytes += HeapBytes.ofProducer(batch.topic());
        }
        producer.add(batch, isInTransaction);
        producers.put(key, producer);
    }

    private void expire(int bucket, long beforeMs) {
        for (var producers = buckets.get(bucket).values().iterator(); producers.hasNext(); ) {
            ProducerBatchStored last = producers.next().last();
            if (last.timeMs() >= beforeMs) {
                return;
            }
            producers.remove();
            heapBytes -= HeapBytes.ofProducer(last.topic());
        }
    }

    void remove(String topic) {
        Map<Key, ProducerState> producers = buckets.get(StateBuckets.of(topic));
        int before = producers.size();
        producers.values().removeIf(producer -> producer.last().topic().equals(topic));
        heapBytes -= (before - producers.size()) * HeapBytes.ofProducer(topic);
    }

    void write(int bucket, RecordOutput out) {
        for (ProducerState producer : buckets.get(bucket).values()) {
            producer.forEach(batch -> batch.encode(out.intValue(CHECKPOINT_MARKER)));
        }
    }
}
