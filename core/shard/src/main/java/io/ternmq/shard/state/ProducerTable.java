package io.ternmq.shard.state;

import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.record.ProducerBatchStored;
import io.ternmq.shard.record.ProducerChange;
import io.ternmq.shard.record.ProducersExpired;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of each idempotent producer in each partition. The pairs of a producer and a partition are hashed into
 * parts, and a checkpoint writes each part as a slice of its own, so that a busy topic never makes one slice large.
 * Shard thread only.
 */
public final class ProducerTable {
    /** Fixed by the checkpoint format. */
    static final int PARTS = 64;

    /** Keeps a part within the size limit of a checkpoint's slice. */
    public static final int PART_PAIRS_MAX = 400_000;

    /**
     * Precedes each batch in a topic's slice. It stands where older versions expect the length of a name, so they
     * reject the checkpoint.
     */
    private static final int BATCH_MARKER = -1;

    /** A slice's buffer grows by half, and the old one is alive while it is copied. */
    private static final int SLICE_COPIES = 3;

    private static final int SLICE_BYTES_PER_PAIR = 2 * Integer.BYTES + Long.BYTES + ProducerState.ENCODED_BYTES_MIN;
    private static final int SLICE_BYTES_PER_HISTORY =
            (ProducerBatches.COUNT_MAX - 1) * ProducerState.ENCODED_BATCH_BYTES;

    /** Tells whether the restored state of a topic's pairs in one part still lacks a record that is being replayed. */
    interface Unapplied {
        boolean test(String topic, int part);
    }

    private static final class TopicPairs {
        final String name;
        int count;
        long historyBytes;

        TopicPairs(String name) {
            this.name = name;
        }
    }

    /** Spares each row a reference to its topic. A queue number is never reused. */
    private static final class QueuePairs {
        final TopicPairs topic;
        int count;

        QueuePairs(TopicPairs topic) {
            this.topic = topic;
        }
    }

    private final ProducerRows[] parts =
            Stream.generate(ProducerRows::new).limit(PARTS).toArray(ProducerRows[]::new);

    /** For each part: no pair was last renewed before this time. */
    private final long[] oldestMs = new long[PARTS];

    private final Map<String, TopicPairs> topics = new HashMap<>();
    private final Int2ObjectHashMap<QueuePairs> queues = new Int2ObjectHashMap<>();
    private final Supplier<FeatureLevel> level;
    private int count;
    private long largestSliceBytes;
    private long historyBytes;
    private long topicBytes;
    private long legacyBytes;

    ProducerTable(Supplier<FeatureLevel> level) {
        this.level = level;
        Arrays.fill(oldestMs, Long.MAX_VALUE);
    }

    public @Nullable ProducerState get(int queueNo, long producerId) {
        ProducerRows rows = parts[partOf(queueNo, producerId)];
        int row = rows.find(queueNo, producerId);
        return row == ProducerRows.ABSENT ? null : state(rows, row);
    }

    private ProducerState state(ProducerRows rows, int row) {
        return new ProducerState(queue(rows, row).topic.name, rows, row);
    }

    private QueuePairs queue(ProducerRows rows, int row) {
        return Objects.requireNonNull(queues.get(rows.queueNo(row)));
    }

    /** Returns whether a new pair stays within {@link #PART_PAIRS_MAX}. */
    public boolean hasRoom(int queueNo, long producerId) {
        return parts[partOf(queueNo, producerId)].size() < PART_PAIRS_MAX;
    }

    public Stream<ProducerState> ofTopic(String topic) {
        return topics.containsKey(topic) ? all().filter(state -> state.topic().equals(topic)) : Stream.empty();
    }

    public Stream<ProducerState> all() {
        return IntStream.range(0, PARTS).boxed().flatMap(this::ofPart);
    }

    private Stream<ProducerState> ofPart(int part) {
        return parts[part].rows().mapToObj(row -> state(parts[part], row));
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns whether {@link ProducersExpired} would drop anything with this time. */
    public boolean hasIdle(long beforeMs) {
        for (int part = 0; part < PARTS; part++) {
            if (oldestMs[part] < beforeMs && findOldest(part) < beforeMs) {
                return true;
            }
        }
        return false;
    }

    /** Makes the part's bound exact, so that a full table is not scanned again for each batch that it rejects. */
    private long findOldest(int part) {
        oldestMs[part] = ofPart(part).mapToLong(ProducerState::renewedMs).min().orElse(Long.MAX_VALUE);
        return oldestMs[part];
    }

    /** Returns the states that {@link ProducersExpired} would drop with this time. */
    public Stream<ProducerState> idle(long beforeMs) {
        return all().filter(state -> state.renewedMs() < beforeMs);
    }

    /** Returns the charge for the table, and for the buffer of its largest slice. */
    public long heapBytes() {
        return isCompact()
                ? (long) HeapBytes.PRODUCER * count
                        + historyBytes
                        + (long) HeapBytes.PRODUCERS_PARTITION * queues.size()
                        + topicBytes
                        + SLICE_COPIES * largestSliceBytes
                : legacyBytes;
    }

    /** Returns the charge for the topic's pairs. */
    public long heapBytes(String topic) {
        TopicPairs pairs = topics.get(topic);
        return pairs == null ? 0 : pairs.count * pairBytes(topic) + (isCompact() ? pairs.historyBytes : 0);
    }

    /** Returns the charge for one pair. */
    public long heapBytes(ProducerState state) {
        return pairBytes(state.topic()) + (isCompact() ? state.historyBytes() : 0);
    }

    /**
     * Returns what a producer's next batch adds to the charge. Its first two batches in a partition allocate memory.
     *
     * @param state null if the partition does not know the producer
     */
    public long growthBytes(String topic, @Nullable ProducerState state) {
        if (state == null) {
            return pairBytes(topic);
        }
        return isCompact() && state.historyBytes() == 0
                ? HeapBytes.ofProducerHistory(ProducerBatches.HISTORY_BYTES_MIN)
                : 0;
    }

    private long pairBytes(String topic) {
        return isCompact() ? HeapBytes.PRODUCER : HeapBytes.ofLegacyProducer(topic);
    }

    boolean isCompact() {
        return level.get().has(Feature.PRODUCER_SLICES);
    }

    void apply(ProducerChange change, ProducerTransactions transactions, Unapplied isUnapplied) {
        if (change instanceof ProducerBatchStored batch) {
            long producerId = batch.sequence().producerId();
            if (isUnapplied.test(batch.topic(), partOf(batch.queueNo(), producerId))) {
                add(batch, transactions.get(producerId) != null);
            }
        } else if (change instanceof ProducersExpired expired) {
            removeIf(state -> state.renewedMs() < expired.beforeMs(), isUnapplied);
        }
    }

    void removeTopic(String topic, Unapplied isUnapplied) {
        if (topics.containsKey(topic)) {
            removeIf(state -> state.topic().equals(topic), isUnapplied);
        }
    }

    private void add(ProducerBatchStored batch, boolean isInTransaction) {
        int part = partOf(batch.queueNo(), batch.sequence().producerId());
        ProducerRows rows = parts[part];
        int row = rows.find(batch.queueNo(), batch.sequence().producerId());
        boolean isFirst = row == ProducerRows.ABSENT;
        change(
                rows,
                isFirst
                        ? addRow(
                                rows,
                                batch.topic(),
                                batch.queueNo(),
                                batch.sequence().producerId())
                        : row,
                state -> state.add(batch, isInTransaction, isFirst));
        oldestMs[part] = Math.min(oldestMs[part], batch.timeMs());
    }

    private int addRow(ProducerRows rows, String topic, int queueNo, long producerId) {
        if (!queues.containsKey(queueNo)) {
            queues.put(queueNo, new QueuePairs(topics.computeIfAbsent(topic, TopicPairs::new)));
        }
        int row = rows.add(queueNo, producerId);
        count(rows, row, 1);
        return row;
    }

    /** Changes a row's batches, and charges the difference. */
    private void change(ProducerRows rows, int row, Consumer<ProducerState> change) {
        ProducerState state = state(rows, row);
        long bytesBefore = state.historyBytes();
        change.accept(state);
        chargeHistory(rows, row, state.historyBytes() - bytesBefore);
        measureSlice(rows);
    }

    private void chargeHistory(ProducerRows rows, int row, long bytes) {
        queue(rows, row).topic.historyBytes += bytes;
        historyBytes += bytes;
    }

    private void measureSlice(ProducerRows rows) {
        long bytes = (long) SLICE_BYTES_PER_PAIR * rows.size() + (long) SLICE_BYTES_PER_HISTORY * rows.historyCount();
        largestSliceBytes = Math.max(largestSliceBytes, bytes);
    }

    private void removeIf(Predicate<ProducerState> condition, Unapplied isUnapplied) {
        largestSliceBytes = 0;
        for (int i = 0; i < PARTS; i++) {
            int part = i;
            ProducerRows rows = parts[part];
            rows.removeIf(row -> {
                ProducerState state = state(rows, row);
                boolean isRemoved = condition.test(state) && isUnapplied.test(state.topic(), part);
                if (isRemoved) {
                    chargeHistory(rows, row, -state.historyBytes());
                    count(rows, row, -1);
                }
                return isRemoved;
            });
            measureSlice(rows);
        }
    }

    /** @param change 1 or -1 */
    private void count(ProducerRows rows, int row, int change) {
        QueuePairs queue = queue(rows, row);
        TopicPairs pairs = queue.topic;
        if (pairs.count == 0 || pairs.count + change == 0) {
            topicBytes += change * HeapBytes.ofProducersTopic(pairs.name);
        }
        queue.count += change;
        pairs.count += change;
        count += change;
        legacyBytes += change * HeapBytes.ofLegacyProducer(pairs.name);
        if (queue.count == 0) {
            queues.remove(rows.queueNo(row));
        }
        if (pairs.count == 0) {
            topics.remove(pairs.name);
        }
    }

    private static int partOf(int queueNo, long producerId) {
        return ProducerRows.hash(0, queueNo, producerId) & (PARTS - 1);
    }

    /** Writes a part's slice. A pair names its topic by number; the name follows the first use of each number. */
    void writePart(int part, RecordOutput out) {
        ProducerRows rows = parts[part];
        Map<String, Integer> numbers = new HashMap<>();
        for (int row = 0; row < rows.size(); row++) {
            ProducerState state = state(rows, row);
            Integer known = numbers.putIfAbsent(state.topic(), numbers.size());
            if (known == null) {
                out.intValue(numbers.size() - 1).string(state.topic());
            } else {
                out.intValue(known);
            }
            state.encode(out.intValue(rows.queueNo(row)).longValue(state.producerId()));
            out.flushIfLarge();
        }
    }

    void restorePart(int part, RecordInput in) {
        List<String> names = new ArrayList<>();
        while (!in.isAtEnd()) {
            int number = in.intValue();
            if (number == names.size()) {
                names.add(in.string());
            }
            int queueNo = in.intValue();
            long producerId = in.longValue();
            ProducerRows rows = parts[part];
            int row = rows.find(queueNo, producerId);
            change(
                    rows,
                    row == ProducerRows.ABSENT ? addRow(rows, names.get(number), queueNo, producerId) : row,
                    state -> state.decode(in));
        }
        oldestMs[part] = Long.MIN_VALUE;
    }

    /**
     * Writes the batches of a bucket's topics into their slice, for a checkpoint without the slices of this table. The
     * versions that need this form expect the longest idle pair first.
     */
    void writeWithTopics(int bucket, RecordOutput out) {
        if (topics.keySet().stream().anyMatch(topic -> StateBuckets.of(topic) == bucket)) {
            all().filter(state -> StateBuckets.of(state.topic()) == bucket)
                    .sorted(Comparator.comparingLong(ProducerState::renewedMs))
                    .forEach(state -> state.batches().forEach(batch -> batch.encode(out.intValue(BATCH_MARKER))));
        }
    }

    void restoreWithTopics(RecordInput in) {
        while (in.trySkip(BATCH_MARKER)) {
            add(ProducerBatchStored.decode(in), false);
        }
    }
}
