package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.ReaderState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Stores offsets in memory and, optionally, in a file. */
final class LocalOffsets implements ConsumerOffsetStore {

    /** An epoch is stored like the offset of a partition with this prefix, so earlier versions can read the file. */
    private static final String EPOCH_PREFIX = "is the epoch of ";

    /** A topic that was missing at the start is stored in the same way. */
    private static final String AWAITED_PREFIX = "is the start of ";

    private final Engine engine;
    private final @Nullable OffsetsFile file;
    private final Map<String, Long> offsets = new ConcurrentHashMap<>();

    /**
     * @throws UncheckedIOException if the file cannot be read
     * @throws IllegalArgumentException if the file is malformed
     */
    LocalOffsets(Engine engine, @Nullable OffsetsFile file) {
        this.engine = engine;
        this.file = file;
        try {
            offsets.putAll(file == null ? Map.of() : file.read());
        } catch (IOException e) {
            throw new UncheckedIOException("the offsets in " + file + " could not be read", e);
        }
    }

    /**
     * Returns the stored offset. An offset beyond the partition's end belongs to a deleted topic of the same name. In
     * that case, returns the partition's first offset. The check is needed because readers are not notified when a
     * topic is deleted. An offset of an earlier epoch is returned as it is, because the first read corrects it.
     */
    @Override
    public CompletableFuture<OptionalLong> find(Partition partition) {
        Long offset = offsets.get(partition.toString());
        return offset == null
                ? CompletableFuture.completedFuture(OptionalLong.empty())
                : engine.range(partition)
                        .thenCompose(range -> offset <= range.end()
                                ? CompletableFuture.completedFuture(offset)
                                : isOutdated(partition)
                                        .thenApply(isOutdated -> isOutdated ? offset : Long.valueOf(range.begin())))
                        .thenApply(OptionalLong::of);
    }

    private CompletableFuture<Boolean> isOutdated(Partition partition) {
        return engine.epoch(partition).thenApply(new ReaderState(storedEpoch(partition), null)::isOutdatedBy);
    }

    @Override
    public CompletableFuture<Integer> epoch(Partition partition) {
        int stored = storedEpoch(partition);
        return stored == ReaderState.NO_EPOCH || !offsets.containsKey(partition.toString())
                ? engine.epoch(partition)
                : CompletableFuture.completedFuture(stored);
    }

    private int storedEpoch(Partition partition) {
        return offsets.getOrDefault(EPOCH_PREFIX + partition, (long) ReaderState.NO_EPOCH)
                .intValue();
    }

    /** Writes on the common pool, because the calling thread may not be allowed to block. */
    @Override
    public CompletableFuture<Void> commit(Map<Partition, Long> changed, Map<Partition, Integer> epochs) {
        Map<String, Long> named = new TreeMap<>();
        changed.forEach((partition, offset) -> {
            named.put(partition.toString(), offset);
            int epoch = epochs.getOrDefault(partition, ReaderState.NO_EPOCH);
            if (epoch != ReaderState.NO_EPOCH || storedEpoch(partition) != ReaderState.NO_EPOCH) {
                named.put(EPOCH_PREFIX + partition, (long) epoch);
            }
        });
        return store(named);
    }

    @Override
    public CompletableFuture<Boolean> startedBeforeTopic(String topic, List<Partition> partitions) {
        String key = AWAITED_PREFIX + topic;
        return partitions.isEmpty()
                ? store(Map.of(key, 0L)).thenApply(stored -> true)
                : CompletableFuture.completedFuture(offsets.containsKey(key));
    }

    private CompletableFuture<Void> store(Map<String, Long> named) {
        offsets.putAll(named);
        OffsetsFile kept = file;
        return kept == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> write(kept, named));
    }

    private static void write(OffsetsFile file, Map<String, Long> changed) {
        try {
            file.update(changed);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write the offsets to " + file, e);
        }
    }
}
