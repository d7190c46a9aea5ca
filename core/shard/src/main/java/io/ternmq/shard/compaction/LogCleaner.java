package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Removes the overwritten messages and expired tombstones of compacted topics. The leader finds them in the background
 * and stores removal records, so all replicas have the same messages. Shard thread only, except {@link #work}.
 */
public final class LogCleaner {
    private static final long INTERVAL_MS = 5_000;
    private static final long PAUSE_MS = 10;
    private static final int RESULTS_PER_STEP = 4;

    /** A pass may use this fraction of its shard's share of the memory budget, in addition to that budget. */
    private static final int BUDGET_DIVISOR = 6;

    private static final int MAP_BYTES_MAX = 128 << 20;

    private final CommitLog log;
    private final ShardState state;
    private final LongFunction<LongUnaryOperator> agesAt;
    private final RemovalListener onRemoval;
    private final ReadScratch scratch = new ReadScratch();
    private Map<Integer, DirtyRange> ranges = new HashMap<>();
    private volatile @Nullable CleanerRound round;
    private boolean isContinued;
    private long nextMs;

    /** Called within the command that stores a removal. */
    public interface RemovalListener {
        void accept(Decision decision, String topic, int queueId);
    }

    /** @param agesAt given the current time, returns a thread-safe function that maps a store time to its age */
    public LogCleaner(
            CommitLog log, ShardState state, LongFunction<LongUnaryOperator> agesAt, RemovalListener onRemoval) {
        this.log = log;
        this.state = state;
        this.agesAt = agesAt;
        this.onRemoval = onRemoval;
    }

    /** Runs one step on the log's background thread, and returns whether more work may remain. */
    public boolean work() {
        CleanerRound current = round;
        return current != null && current.work(scratch);
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    public long nextMs() {
        return round != null || !ranges.isEmpty() || state.hasCleanedTopics() ? nextMs : Long.MAX_VALUE;
    }

    public void postpone(long untilMs) {
        nextMs = Math.max(nextMs, untilMs);
    }

    /**
     * Deletes the checkpoints of queues that are no longer compacted, or have lost their last messages to corruption.
     * Call before any message is appended, which such a checkpoint would count as clean.
     */
    public void deleteStaleCheckpoints(Consumer<Command> executor) {
        for (StateKey<CleanerCheckpoint> key : List.copyOf(state.table().keys(CleanerCheckpoint.TYPE))) {
            int queueNo = Integer.parseInt(key.name(0));
            boolean isStale =
                    !state.topics().isCompacted(queueNo) || checkpoint(queueNo).cleanOffset() > log.nextOffset(queueNo);
            if (isStale && log.hasSpace(Decision.RECORDS_BYTES, true)) {
                executor.accept(new InternalCommand(decision -> decision.delete(key)));
            }
        }
    }

    /** Submits the commands that are due. */
    public void decide(long nowMs, Consumer<Command> executor) {
        if (nowMs < nextMs()) {
            return;
        }
        nextMs = nowMs + PAUSE_MS;
        CleanerRound current = round;
        if (!log.hasSpace(2L * Decision.RECORDS_BYTES, true)) {
            nextMs = nowMs + Decision.RETRY_MS;
        } else if (current != null) {
            storeResults(current, executor);
            if (current.isDone()) {
                round = null;
                nextMs = nowMs + (isContinued ? PAUSE_MS : INTERVAL_MS);
            }
        } else if (!log.queues().hasPendingRemovals()) {
            deleteStaleCheckpoints(executor);
            executor.accept(new InternalCommand(this::beginRound));
        }
    }

    private void beginRound(Decision decision) {
        LongUnaryOperator ageMs = agesAt.apply(decision.nowMs());
        Map<Integer, DirtyRange> current = new HashMap<>();
        Queue<DirtyRange> examined = new ArrayDeque<>();
        state.topics().forEach(topic -> {
            for (int queueId = 0; topic.isCleaned() && queueId < topic.queueCount(); queueId++) {
                long end = log.queues().maxOffset(topic.queueNo(queueId));
                if (end > 0) {
                    DirtyRange range = range(topic, queueId);
                    current.put(range.queueNo, range);
                    if (end > range.checkpoint.cleanOffset() || range.areTombstonesDue(ageMs)) {
                        examined.add(range);
                    }
                }
            }
        });
        ranges = current;
        isContinued = false;
        if (examined.isEmpty()) {
            nextMs = decision.nowMs() + INTERVAL_MS;
        } else {
            long bytes = Math.min(MAP_BYTES_MAX, decision.memory().budget().shareBytes() / BUDGET_DIVISOR);
            round = new CleanerRound(log, examined, ageMs, (int) Math.max(OffsetMap.BYTES_MIN, bytes));
            log.wakeBackground();
        }
    }

    private DirtyRange range(Topic topic, int queueId) {
        int queueNo = topic.queueNo(queueId);
        DirtyRange known = ranges.get(queueNo);
        return known != null && isCurrent(known)
                ? known
                : new DirtyRange(
                        topic.name(),
                        queueId,
                        queueNo,
                        Objects.requireNonNull(topic.compaction()),
                        checkpoint(queueNo),
                        false);
    }

    private CleanerCheckpoint checkpoint(int queueNo) {
        return Objects.requireNonNullElse(state.table().get(CleanerCheckpoint.key(queueNo)), CleanerCheckpoint.NONE);
    }

    private boolean isCurrent(DirtyRange range) {
        Topic topic = state.topics().get(range.topic);
        return !range.isCancelled()
                && topic != null
                && state.topics().isLive(range.queueNo)
                && range.settings.equals(topic.compaction())
                && range.checkpoint.equals(checkpoint(range.queueNo));
    }

    private void storeResults(CleanerRound current, Consumer<Command> executor) {
        for (int i = 0; i < RESULTS_PER_STEP && log.acceptsRemovals(); i++) {
            CleanerRound.Result result = current.poll();
            if (result == null) {
                return;
            }
            if (!isCurrent(result.range()) || !tryStore(result, executor)) {
                result.range().cancel();
            }
            log.wakeBackground();
        }
    }

    private boolean tryStore(CleanerRound.Result result, Consumer<Command> executor) {
        DirtyRange range = result.range();
        Command command = new InternalCommand(decision -> {
            if (result instanceof CleanerRound.Removed removed) {
                decision.remove(removed.removal());
                onRemoval.accept(decision, range.topic, range.queueId);
            } else if (result instanceof CleanerRound.Passed passed) {
                CleanerCheckpoint next = passed.checkpoint().apply(decision.nowMs());
                decision.put(CleanerCheckpoint.key(range.queueNo), next);
                isContinued |= passed.isPartial();
                ranges.put(
                        range.queueNo,
                        new DirtyRange(
                                range.topic, range.queueId, range.queueNo, range.settings, next, passed.isPartial()));
            }
        });
        executor.accept(command);
        return !command.isRejected();
    }
}
