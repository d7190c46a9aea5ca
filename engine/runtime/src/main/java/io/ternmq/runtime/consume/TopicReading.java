package io.ternmq.runtime.consume;

import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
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
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the partitions of one topic that are currently assigned to this member, and commits offsets every second.
 * Thread-safe.
 */
final class TopicReading implements TopicConsumption {

    private static final Logger LOG = LoggerFactory.getLogger(TopicReading.class);

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(20);

    /** The refresh interval while the topic does not exist. */
    private static final Duration MISSING_TOPIC_INTERVAL = Duration.ofMillis(500);

    /** The delay after a failed refresh; some partitions may go unread until then. */
    private static final Duration REFRESH_BACKOFF = Duration.ofSeconds(1);

    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    private final Engine engine;
    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final Workers<ReadPiece> workers;
    private final Options options;
    private final OutageLog refreshOutage;
    private final OutageLog commitOutage;
    private final Map<Partition, PartitionLoop> loops = new HashMap<>();
    private final Map<Partition, CompletableFuture<Void>> ending = new HashMap<>();
    private Engine.@Nullable Scheduled refreshTask;
    private Engine.@Nullable Scheduled committer;
    private TopicShare share = TopicShare.whole();
    private boolean paused;
    private boolean stopping;

    /**
     * The behaviour that differs between partitioned and broadcast consumers.
     *
     * @param positions resolves start offsets and commits progress
     * @param share returns how the group's present members divide the topic
     * @param assignment selects this member's partitions, given the members that divide them
     * @param check null for a broadcast consumer
     * @param failures handles messages whose handlers threw
     */
    record Options(
            Positions positions,
            Supplier<TopicShare> share,
            BiFunction<List<String>, List<Partition>, List<Partition>> assignment,
            @Nullable MemberCheck check,
            ReadFailurePolicy failures) {}

    TopicReading(
            Engine engine,
            ConsumerPlan plan,
            TopicPlan topic,
            HandlerInvoker invoker,
            Executor executor,
            Options options) {
        this.engine = engine;
        this.plan = plan;
        this.topic = topic;
        this.workers = new Workers<>(executor, plan.concurrency(), engine::nanoTime, new Work(invoker));
        this.options = options;
        this.refreshOutage = new OutageLog(
                LOG, "Looking up the partitions of topic '" + topic.topic() + "' for group '" + plan.group() + "'");
        this.commitOutage = new OutageLog(
                LOG, "Committing the offsets of group '" + plan.group() + "' for topic '" + topic.topic() + "'");
    }

    static List<TopicReading> among(List<? extends TopicConsumption> topics) {
        return topics.stream()
                .filter(TopicReading.class::isInstance)
                .map(TopicReading.class::cast)
                .toList();
    }

    /** Starts reading. The future completes when all assigned partitions have started. */
    CompletableFuture<Void> begin() {
        scheduleCommit();
        return refresh();
    }

    CompletableFuture<Void> refresh() {
        return engine.readable(topic.topic())
                .thenCompose(partitions -> options.positions()
                        .initOffsets(topic.topic(), partitions)
                        .thenCompose(nothing -> {
                            scheduleRefresh(partitions.isEmpty() ? MISSING_TOPIC_INTERVAL : REFRESH_INTERVAL);
                            return assign(partitions);
                        }))
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        refreshOutage.recovered();
                    } else {
                        refreshOutage.failed(failure, REFRESH_BACKOFF);
                        scheduleRefresh(REFRESH_BACKOFF);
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

    private CompletableFuture<Void> assign(List<Partition> partitions) {
        List<CompletableFuture<?>> starting = new ArrayList<>();
        synchronized (this) {
            if (stopping) {
                return CompletableFuture.completedFuture(null);
            }
            TopicShare now = options.share().get();
            List<Partition> assigned = options.assignment().apply(now.members(), partitions);
            boolean restartsAll = !now.dividesLike(share);
            share = now;
            loops.entrySet().removeIf(loop -> {
                boolean isRevoked = restartsAll || !assigned.contains(loop.getKey());
                if (isRevoked) {
                    options.positions().revoke(loop.getKey());
                    stopLoop(loop.getKey(), loop.getValue(), options.positions()::commit);
                }
                return isRevoked;
            });
            for (Partition partition : assigned) {
                if (!loops.containsKey(partition)) {
                    PartitionLoop loop = loop(partition);
                    loops.put(partition, loop);
                    starting.add(startAfterPrevious(partition, loop));
                }
            }
            ending.values().removeIf(CompletableFuture::isDone);
        }
        return Futures.all(starting);
    }

    /**
     * Stops a partition's loop. The partition can be restarted once its offset is committed and all its handlers have
     * finished, including those of earlier loops.
     *
     * @param committer commits the offset
     */
    private void stopLoop(Partition partition, PartitionLoop loop, Supplier<CompletableFuture<Void>> committer) {
        CompletableFuture<Void> stopped = loop.stop();
        ending.put(
                partition,
                previousStopped(partition).thenCompose(any -> stopped).thenCompose(nothing -> committer.get()));
    }

    /**
     * Returns a future that completes when all previous loops of the partition have stopped, even if their commit
     * failed.
     */
    private CompletableFuture<Boolean> previousStopped(Partition partition) {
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
                stopLoop(partition, loop, () -> commit(partition, offset));
                PartitionLoop next = loop(partition);
                loops.put(partition, next);
                var _ = startAfterPrevious(partition, next);
            }
        });
    }

    /**
     * Commits the offset set by the reset. This commit runs after the stopped loop has reported its last offset, so it
     * overwrites any offset committed since the reset.
     */
    private CompletableFuture<Void> commit(Partition partition, long offset) {
        options.positions().moved(partition, offset);
        return options.positions().commit();
    }

    /** Starts a loop once earlier loops of the same partition have finished. */
    private CompletableFuture<Void> startAfterPrevious(Partition partition, PartitionLoop loop) {
        return previousStopped(partition)
                .thenCompose(any -> options.positions().startEpoch(partition))
                .thenCompose(epoch ->
                        options.positions().startOffset(partition).thenAccept(offset -> start(loop, offset, epoch)))
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        removeLoop(partition, loop);
                    }
                });
    }

    /** Removes a loop that failed to start; the next refresh recreates it. */
    private synchronized void removeLoop(Partition partition, PartitionLoop loop) {
        loops.remove(partition, loop);
    }

    private PartitionLoop loop(Partition partition) {

        return new PartitionLoop(engine, plan, topic, workers, partition, options, share);
    }

    private synchronized void start(PartitionLoop loop, long offset, int epoch) {
        loop.start(offset, epoch, paused);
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
    public boolean flush() {
        List<PartitionLoop> all;
        synchronized (this) {
            all = List.copyOf(loops.values());
        }
        return all.stream().map(PartitionLoop::flush).reduce(false, Boolean::logicalOr);
    }

    @Override
    public CompletableFuture<Void> stop() {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        synchronized (this) {
            stopping = true;
            cancel(refreshTask);
            cancel(committer);
            all.addAll(ending.values());
            loops.forEach((partition, loop) -> {
                // the partition may be reassigned as soon as we leave the group, even while a handler is still running
                options.positions().revoke(partition);
                all.add(loop.stop());
            });
        }
        workers.drain().forEach(ReadPiece::release);
        return Futures.all(all)
                // the final commit also retries the offsets of commits that failed
                .handle((nothing, failure) -> true)
                .thenCompose(any -> options.positions().commit());
    }

    private static void cancel(Engine.@Nullable Scheduled scheduled) {
        if (scheduled != null) {
            scheduled.cancel();
        }
    }

    private synchronized void scheduleRefresh(Duration delay) {
        if (!stopping) {
            cancel(refreshTask);
            refreshTask = engine.schedule(delay, this::runRefresh);
        }
    }

    private void runRefresh() {
        var _ = refresh();
    }

    private synchronized void scheduleCommit() {
        if (!stopping) {
            committer = engine.schedule(COMMIT_INTERVAL, this::commit);
        }
    }

    private void commit() {
        try {
            CompletableFuture<Void> _ = options.positions().commit().whenComplete((nothing, failure) -> {
                if (failure == null) {
                    commitOutage.recovered();
                } else {
                    commitOutage.failed(failure, COMMIT_INTERVAL);
                }
            });
        } finally {
            scheduleCommit();
        }
    }

    private final class Work implements Workers.Work<ReadPiece> {

        private final HandlerInvoker invoker;

        private Work(HandlerInvoker invoker) {
            this.invoker = invoker;
        }

        @Override
        public void run(ReadPiece piece) {
            piece.handle(invoker, topic);
        }

        @Override
        public void onRejected(List<ReadPiece> pieces, RejectedExecutionException cause) {
            LOG.warn(
                    "The executor rejected messages of topic '{}' for group '{}'; they will be tried again "
                            + "unless it was shut down",
                    topic.topic(),
                    plan.group(),
                    cause);
            pieces.forEach(ReadPiece::release);
        }
    }
}
