package io.ternmq.runtime.read;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.UnavailableException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.ReaderState;
import io.ternmq.runtime.message.Awaiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Resolves start offsets and commits progress. Thread-safe.
 *
 * <p>When consumption starts at the latest offset, an initial offset is committed for every partition of a topic as
 * soon as the partition is first seen. No message sent after that is missed, whichever member reads the partition.
 */
public final class Positions {

    /** The tolerated skew between the engine's clock and the clock that timestamps messages. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    /** The time allowed for a concurrently starting member to commit all initial offsets. */
    private static final Duration PEER_START_GRACE = Duration.ofSeconds(1);

    private final Engine engine;
    private final ConsumerOffsetStore store;
    private final boolean isShared;
    private final Start start;
    private final Start sinceNow;
    private final Map<String, Set<Partition>> seen = new ConcurrentHashMap<>();
    private final Map<Partition, Long> moved = new HashMap<>();
    private final Map<Partition, Integer> movedEpochs = new HashMap<>();
    private final Set<Partition> revoked = new HashSet<>();
    private CompletableFuture<Void> committing = CompletableFuture.completedFuture(null);

    private Positions(Engine engine, ConsumerOffsetStore store, boolean isShared, Start start) {
        this.engine = engine;
        this.store = store;
        this.isShared = isShared;
        this.start = start;
        this.sinceNow = Start.at(engine.clock().instant().minus(CLOCK_SKEW));
    }

    /**
     * Stores offsets in the engine, for a standalone reader.
     *
     * @param start applies to partitions without a committed offset
     */
    public static Positions ofGroup(Engine engine, String group, Start start) {
        return new Positions(engine, new GroupOffsets(engine, group), false, start);
    }

    /** Stores offsets in the engine, for a member that shares partitions with others. */
    public static Positions ofMember(Engine engine, String group, Start start) {
        return new Positions(engine, new GroupOffsets(engine, group), true, start);
    }

    /**
     * Stores offsets in a file, which is created if missing.
     *
     * @throws java.io.UncheckedIOException if the file cannot be read
     * @throws IllegalArgumentException if the file is malformed
     */
    public static Positions inFile(Engine engine, Path file, Start start) {
        return new Positions(engine, new LocalOffsets(engine, new OffsetsFile(file)), false, start);
    }

    public static Positions inMemory(Engine engine, Start start) {
        return new Positions(engine, new LocalOffsets(engine, null), false, start);
    }

    /**
     * Commits initial offsets for new partitions. Call it before starting any partition and whenever the list may have
     * changed.
     *
     * @param partitions all partitions of the topic, including those of other members; empty if it does not exist
     */
    public CompletableFuture<Void> initOffsets(String topic, List<Partition> partitions) {
        if (start.end() == StartAt.EARLIEST) {
            return CompletableFuture.completedFuture(null);
        }
        Set<Partition> before = seen.get(topic);
        if (before == null && partitions.isEmpty()) {
            return startBeforeTopic(topic);
        }
        List<Partition> added = partitions.stream()
                .filter(partition -> before == null || !before.contains(partition))
                .toList();
        return EachPartition.query(added, engine::epoch)
                .thenCompose(epochs -> commitInitial(topic, added, before == null, epochs))
                .exceptionallyCompose(Positions::notStarted)
                .thenRun(() -> seen.put(topic, Set.copyOf(partitions)));
    }

    /** Stores the start, because this consumer may stop before it sees the topic. Its successor must skip nothing. */
    private CompletableFuture<Void> startBeforeTopic(String topic) {
        return store.startedBeforeTopic(topic, List.of())
                .exceptionallyCompose(Positions::notStarted)
                .thenCompose(stored -> engine.readable(topic))
                .thenCompose(created -> {
                    seen.put(topic, Set.of());
                    return initOffsets(topic, created);
                });
    }

    /** Consumption has not started, whether or not the initial offsets were stored, and a retry is safe. */
    static <T> CompletableFuture<T> notStarted(Throwable failure) {
        return CompletableFuture.failedFuture(
                Awaiting.cause(failure) instanceof OutcomeUnknownException unknown
                        ? new UnavailableException("cannot start consuming: " + unknown.getMessage(), unknown)
                        : failure);
    }

    private CompletableFuture<Void> commitInitial(
            String topic, List<Partition> added, boolean isInitial, Map<Partition, Integer> epochs) {
        // Fetch the end offsets before checking for committed offsets. The offsets that we commit are then not higher
        // than those that another member commits concurrently.
        return offsets(added, isInitial ? start : sinceNow)
                .thenCompose(latest -> withoutOffset(added).thenCompose(without -> {
                    if (isInitial && !without.isEmpty() && without.size() < added.size()) {
                        return commitInitialOfAdded(without, epochs);
                    }
                    latest.keySet().retainAll(without);
                    if (!isInitial || without.isEmpty()) {
                        return store.commit(latest, epochs);
                    }
                    return store.startedBeforeTopic(topic, added)
                            .thenCompose(started ->
                                    started ? commitEarliest(without, epochs) : store.commit(latest, epochs));
                }));
    }

    /**
     * Commits initial offsets when only some partitions of a topic lack a committed offset. Either those partitions
     * were added while no member ran, or another member is committing their offsets right now.
     */
    private CompletableFuture<Void> commitInitialOfAdded(List<Partition> added, Map<Partition, Integer> epochs) {
        CompletableFuture<List<Partition>> delayed = new CompletableFuture<>();
        if (isShared) {
            engine.schedule(PEER_START_GRACE, () -> delayed.complete(added));
        } else {
            delayed.complete(added);
        }
        return delayed.thenCompose(this::withoutOffset).thenCompose(without -> commitEarliest(without, epochs));
    }

    private CompletableFuture<Void> commitEarliest(List<Partition> partitions, Map<Partition, Integer> epochs) {
        return offsets(partitions, Start.at(StartAt.EARLIEST)).thenCompose(offsets -> store.commit(offsets, epochs));
    }

    private CompletableFuture<List<Partition>> withoutOffset(List<Partition> partitions) {
        return EachPartition.query(partitions, store::find)
                .thenApply(committedOffsets -> committedOffsets.entrySet().stream()
                        .filter(committed -> committed.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private CompletableFuture<Map<Partition, Long>> offsets(List<Partition> partitions, Start from) {
        return EachPartition.query(partitions, partition -> from.in(partition, engine));
    }

    /** Returns the epoch of a partition's {@link #startOffset}. Call it first, so that a restore in between is noticed. */
    public CompletableFuture<Integer> startEpoch(Partition partition) {
        return store.epoch(partition);
    }

    /** Returns the start offset of a partition that was passed to {@link #initOffsets}. */
    public CompletableFuture<Long> startOffset(Partition partition) {
        onReassigned(partition);
        return store.find(partition)
                .thenCompose(committed -> committed.isPresent()
                        ? CompletableFuture.completedFuture(committed.getAsLong())
                        : start.in(partition, engine));
    }

    /**
     * Drops the uncommitted offset of a partition that was revoked and is now assigned again. Another member may have
     * committed a higher offset since the revocation.
     */
    private synchronized void onReassigned(Partition partition) {
        if (revoked.remove(partition)) {
            moved.remove(partition);
        }
    }

    /**
     * Marks a partition as revoked, although its handlers may still be running. Until {@link #startOffset} is called
     * for the partition again, a commit cannot lower the partition's committed offset.
     */
    public synchronized void revoke(Partition partition) {
        if (isShared) {
            revoked.add(partition);
        }
    }

    /** Records the next offset to read, after progress or a seek. */
    public void moved(Partition partition, long offset) {
        moved(partition, offset, ReaderState.NO_EPOCH);
    }

    /** Like {@link #moved(Partition, long)}, with the epoch in which the offset was reached. */
    public synchronized void moved(Partition partition, long offset, int epoch) {
        movedEpochs.put(partition, epoch);
        moved.put(partition, offset);
    }

    /** Commits the offsets recorded by {@link #moved}. Commits run one at a time. */
    public synchronized CompletableFuture<Void> commit() {
        if (!moved.isEmpty() || committing.isCompletedExceptionally()) {
            committing = committing.handle((nothing, failure) -> true).thenCompose(any -> commitNow());
        }
        return committing;
    }

    private CompletableFuture<Void> commitNow() {
        Map<Partition, Long> offsets;
        Map<Partition, Long> own;
        Map<Partition, Integer> epochs;
        synchronized (this) {
            offsets = Map.copyOf(moved);
            epochs = Map.copyOf(movedEpochs);
            moved.clear();
            own = new HashMap<>(offsets);
            own.keySet().removeAll(revoked);
        }
        List<CompletableFuture<Void>> all = new ArrayList<>();
        all.add(store.commit(own, epochs));
        offsets.forEach((partition, offset) -> {
            if (!own.containsKey(partition)) {
                all.add(commitUnlessStale(partition, offset, epochs));
            }
        });
        return Futures.all(all).whenComplete((nothing, failure) -> {
            if (failure != null) {
                retryLater(offsets);
            }
        });
    }

    private CompletableFuture<Void> commitUnlessStale(
            Partition partition, long offset, Map<Partition, Integer> epochs) {
        return store.find(partition)
                .thenCompose(committed -> committed.isPresent() && committed.getAsLong() > offset
                        ? CompletableFuture.allOf()
                        : store.commit(Map.of(partition, offset), epochs));
    }

    private synchronized void retryLater(Map<Partition, Long> offsets) {
        offsets.forEach(moved::putIfAbsent);
    }
}
