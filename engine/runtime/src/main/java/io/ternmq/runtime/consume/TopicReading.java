package io.ternmq.runtime.consume;

import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.runtime.read.Positions;
import io.ternmq.runtime.read.ReadingLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the partitions of one topic that are currently assigned to this member, and commits offsets every second.
 * Thread-safe.
 */
final class TopicReading implements TopicConsumption {

    private static final Logger LOG = LoggerFactory.getLogger(TopicReading.class);

    /** The interval between refreshes of the partition list. */
    private static final Duration LOOK = Duration.ofSeconds(20);

    /** The refresh interval while the topic does not exist. */
    private static final Duration LOOK_FOR_TOPIC = Duration.ofMillis(500);

    /** The delay after a failed refresh; some partitions may go unread until then. */
    private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

    private static final Duration KEEP = Duration.ofSeconds(1);

    private final Engine engine;
    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final Workers<ReadBatch.Piece> workers;
    private final Terms terms;
    private final Outage noLook;
    private final Outage noKeeping;
    private final Map<Partition, PartitionLoop> loops = new HashMap<>();
    private final Map<Partition, CompletableFuture<Void>> ending = new HashMap<>();
    private Engine.@Nullable Scheduled looking;
    private Engine.@Nullable Scheduled keeping;
    private boolean paused;
    private boolean stopping;

    /**
     * The behaviour that differs between partitioned and broadcast consumers.
     *
     * @param positions resolves start offsets and commits progress
     * @param mine selects the partitions assigned to this member
     * @param failures handles messages whose handlers threw
     */
    record Terms(Positions positions, UnaryOperator<List<Partition>> mine, AfterFailure failures) {}

    TopicReading(Engine engine, ConsumerPlan plan, TopicPlan topic, Handling handling, Executor executor, Terms terms) {
        this.engine = engine;
        this.plan = plan;
        this.topic = topic;
        this.workers = new Workers<>(executor, plan.concurrency(), engine::nanoTime, new Work(handling));
        this.terms = terms;
        this.noLook =
                new Outage(LOG, "Looking up the partitions of topic '" + topic.topic() + "' for group '" + plan.group() + "'");
        this.noKeeping = new Outage(LOG, "Committing the offsets of group '" + plan.group() + "' for topic '" + topic.topic() + "'");
    }

    /** Starts reading. The future completes when all assigned partitions have started. */
    CompletableFuture<Void> begin() {
        keepLater();
        return look();
    }

    /** Refreshes the partition list and the assignment. */
    CompletableFuture<Void> look() {
        return engine.readable(topic.topic())
                .thenCompose(partitions -> terms.positions()
                        .see(topic.topic(), partitions)
                        .thenCompose(nothing -> {
                            lookLater(partitions.isEmpty() ? LOOK_FOR_TOPIC : LOOK);
                            return assign(terms.mine().apply(partitions));
                        }))
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        noLook.isOver();
                    } else {
                        noLook.failed(failure, LOOK_AGAIN);
                        lookLater(LOOK_AGAIN);
                    }
                });
    }

    synchronized List<Partition> partitions() {
        return loops.keySet().stream().sorted().toList();
    }

    /** Returns the lag on the assigned partitions. Blocks. */
    Lag lag() {
        Map<Partition, Long> positions = new TreeMap<>();
        synchronized (this) {
            loops.forEach((partition, loop) -> loop.position().ifPresent(offset -> positions.put(partition, offset)));
        }
        return new ReadingLag(engine, topic.filter()).of(positions);
    }

    private CompletableFuture<Void> assign(List<Partition> mine) {
        List<CompletableFuture<?>> starting = new ArrayList<>();
        synchronized (this) {
            if (stopping) {
                return CompletableFuture.completedFuture(null);
            }
            loops.entrySet().removeIf(loop -> {
                boolean isGone = !mine.contains(loop.getKey());
                if (isGone) {
                    terms.positions().gone(loop.getKey());
                    end(loop.getKey(), loop.getValue(), terms.positions()::keep);
                }
                return isGone;
            });
            for (Partition partition : mine) {
                if (!loops.containsKey(partition)) {
                    PartitionLoop loop = loop(partition);
                    loops.put(partition, loop);
                    starting.add(started(partition, loop));
                }
            }
            ending.values().removeIf(CompletableFuture::isDone);
        }
        return CompletableFuture.allOf(starting.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Stops a loop. Its partition can be restarted once its handlers and those of earlier loops have finished and the
     * offset is committed.
     *
     * @param keeping commits the offset
     */
    private void end(Partition partition, PartitionLoop loop, Supplier<CompletableFuture<Void>> keeping) {
        CompletableFuture<Void> stopped = loop.stop();
        ending.put(partition, ended(partition).thenCompose(any -> stopped).thenCompose(nothing -> keeping.get()));
    }

    /**
     * Returns a future that completes when earlier loops of the partition have stopped, even if their commit failed.
     */
    private CompletableFuture<Boolean> ended(Partition partition) {
        return ending.getOrDefault(partition, CompletableFuture.completedFuture(null))
                .handle((nothing, failure) -> true);
    }

    /** Applies an offset reset by an operator: running handlers finish, then reading resumes at the new offsets. */
    synchronized void reset(Map<Partition, Long> offsets) {
        if (stopping) {
            return;
        }
        offsets.forEach((partition, offset) -> {
            PartitionLoop loop = loops.get(partition);
            if (loop != null) {
                end(partition, loop, () -> keep(partition, offset));
                PartitionLoop next = loop(partition);
                loops.put(partition, next);
                CompletableFuture<Void> unused = started(partition, next);
            }
        });
    }

    /** Commits the reset offset after the old loop's last one, overriding anything committed in the meantime. */
    private CompletableFuture<Void> keep(Partition partition, long offset) {
        terms.positions().moved(partition, offset);
        return terms.positions().keep();
    }

    /** Starts a loop once earlier loops of the same partition have finished. */
    private CompletableFuture<Void> started(Partition partition, PartitionLoop loop) {
        return ended(partition)
                .thenCompose(any -> terms.positions().begin(partition))
                .thenAccept(offset -> start(loop, offset))
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        forget(partition, loop);
                    }
                });
    }

    /** Removes a loop that failed to start; the next refresh recreates it. */
    private synchronized void forget(Partition partition, PartitionLoop loop) {
        loops.remove(partition, loop);
    }

    private PartitionLoop loop(Partition partition) {
        PartitionLoop.Listener listener =
                new PartitionLoop.Listener(offset -> terms.positions().moved(partition, offset), terms.failures());
        return new PartitionLoop(engine, plan, topic, workers, partition, listener);
    }

    private synchronized void start(PartitionLoop loop, long offset) {
        loop.start(offset, paused);
    }

    @Override
    public synchronized void resume() {
        paused = false;
        loops.values().forEach(PartitionLoop::resume);
    }

    @Override
    public synchronized void pause() {
        paused = true;
        loops.values().forEach(PartitionLoop::pause);
    }

    @Override
    public CompletableFuture<Void> stop() {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        synchronized (this) {
            stopping = true;
            cancel(looking);
            cancel(keeping);
            all.addAll(ending.values());
            loops.forEach((partition, loop) -> {
                terms.positions().gone(partition); // may be reassigned as soon as we leave the group, even while a handler is still running
                all.add(loop.stop());
            });
        }
        workers.takeBack().forEach(ReadBatch.Piece::notBegun);
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .handle((nothing, failure) -> true) // also retries earlier failed commits
                .thenCompose(any -> terms.positions().keep());
    }

    private static void cancel(Engine.@Nullable Scheduled scheduled) {
        if (scheduled != null) {
            scheduled.cancel();
        }
    }

    private synchronized void lookLater(Duration delay) {
        if (!stopping) {
            cancel(looking);
            looking = engine.schedule(delay, this::lookAgain);
        }
    }

    private void lookAgain() {
        CompletableFuture<Void> unused = look();
    }

    private synchronized void keepLater() {
        if (!stopping) {
            keeping = engine.schedule(KEEP, this::keep);
        }
    }

    private void keep() {
        try {
            CompletableFuture<Void> unused = terms.positions().keep().whenComplete((nothing, failure) -> {
                if (failure == null) {
                    noKeeping.isOver();
                } else {
                    noKeeping.failed(failure, KEEP);
                }
            });
        } finally {
            keepLater();
        }
    }

    private final class Work implements Workers.Work<ReadBatch.Piece> {

        private final Handling handling;

        private Work(Handling handling) {
            this.handling = handling;
        }

        @Override
        public void begin(ReadBatch.Piece piece) {
            piece.handle(handling, topic);
        }

        @Override
        public void refused(List<ReadBatch.Piece> pieces, RejectedExecutionException why) {
            LOG.warn(
                    "The executor rejected messages of topic '{}' for group '{}'; they will be read again " + "unless it was shut down",
                    topic.topic(),
                    plan.group(),
                    why);
            pieces.forEach(ReadBatch.Piece::notBegun);
        }
    }
}
