package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Stores offsets in memory and, optionally, in a file. */
final class LocalOffsets implements ConsumerOffsetStore {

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
     * topic is deleted.
     */
    @Override
    public CompletableFuture<OptionalLong> find(Partition partition) {
        Long offset = offsets.get(partition.toString());
        return offset == null
                ? CompletableFuture.completedFuture(OptionalLong.empty())
                : engine.range(partition)
                        .thenApply(range -> OptionalLong.of(offset > range.end() ? range.begin() : offset));
    }

    /** Writes on the common pool, because the calling thread may not be allowed to block. */
    @Override
    public CompletableFuture<Void> commit(Map<Partition, Long> changed) {
        Map<String, Long> named = new TreeMap<>();
        changed.forEach((partition, offset) -> named.put(partition.toString(), offset));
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
