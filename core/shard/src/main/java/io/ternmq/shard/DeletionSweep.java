package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.ErasureRequests;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.TopicDeletion;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import io.ternmq.shard.timer.TimerSweep;
import io.ternmq.shard.transaction.Transactions;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Drops the timers and rolls back the transactions of deleted topics in small steps, so that they no longer count and
 * their space can be freed. Later forgets the deletions of which the log has nothing left. Nothing depends on its
 * speed: whatever delivers a message checks for itself. Shard thread only.
 */
final class DeletionSweep {
    private static final int HALF_MESSAGES_PER_STEP = 64;
    private static final int FORGOTTEN_PER_STEP = 128;

    /** Leaves the rest of the disk's reserve to the records that trim the log. */
    private static final long SPACE_BYTES_MIN = 4L * Decision.RECORDS_BYTES;

    private final CommitLog log;
    private final ShardState state;
    private final TimedDelivery timed;
    private final Transactions transactions;
    private @Nullable Pass pass;
    private long retryMs;
    private long checkedStart;

    private record Pass(long beforePosition, LongArrayList halfIds, TimerSweep timers) {}

    DeletionSweep(CommitLog log, ShardState state, TimedDelivery timed, Transactions transactions) {
        this.log = log;
        this.state = state;
        this.timed = timed;
        this.transactions = transactions;
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    long nextMs() {
        return state.table().get(TopicDeletion.SWEEP_BEFORE) == null ? Long.MAX_VALUE : retryMs;
    }

    /** Submits commands for the steps that are due, and returns their count. */
    int decide(long nowMs, Consumer<Command> executor) {
        return sweep(nowMs, executor) + forget(executor);
    }

    private int sweep(long nowMs, Consumer<Command> executor) {
        Long wanted = state.table().get(TopicDeletion.SWEEP_BEFORE);
        if (wanted == null || nowMs < retryMs) {
            return 0;
        }
        long position = wanted;
        if (!log.hasSpace(SPACE_BYTES_MIN, true)) {
            retryMs = nowMs + Decision.RETRY_MS;
            return 0;
        }
        if (pass == null && log.committedPosition() <= position) {
            retryMs = nowMs + 1;
            return 0;
        }
        Pass current = pass == null
                ? new Pass(
                        position, state.halfMessages().idsFirstStoredBefore(position), new TimerSweep(timed, position))
                : pass;
        pass = current;
        Command command = new InternalCommand(decision -> step(current, position, decision));
        executor.accept(command);
        if (command.isRejected()) {
            pass = null; // it has skipped what the command did not write
            retryMs = nowMs + Decision.RETRY_MS;
        }
        return 1;
    }

    /** A deletion during a pass gets a pass of its own afterwards, so that frequent deletions do not starve any. */
    private void step(Pass current, long wantedPosition, Decision decision) {
        LongArrayList ids = current.halfIds();
        if (!ids.isEmpty()) {
            for (int i = 0; i < HALF_MESSAGES_PER_STEP && !ids.isEmpty(); i++) {
                transactions.rollBackIfDeleted(ids.popLong(), decision);
            }
        } else if (!current.timers().step(decision)) {
            pass = null;
            ErasureRequests.onCopyDropped(decision);
            if (current.beforePosition() == wantedPosition) {
                decision.delete(TopicDeletion.SWEEP_BEFORE);
            }
        }
    }

    private int forget(Consumer<Command> executor) {
        long start = log.startPosition();
        if (start == checkedStart || nextMs() != Long.MAX_VALUE || !log.hasSpace(SPACE_BYTES_MIN, true)) {
            return 0;
        }
        List<StateKey<Long>> passed = state.table().all(Deletion.TOPIC_POSITIONS).entrySet().stream()
                .filter(deletion -> deletion.getValue() < start)
                .map(Map.Entry::getKey)
                .limit(FORGOTTEN_PER_STEP)
                .toList();
        if (passed.isEmpty() || hasMovedCopies()) {
            checkedStart = start;
            return 0;
        }
        Command command = new InternalCommand(decision -> passed.forEach(decision::delete));
        executor.accept(command);
        checkedStart = command.isRejected() ? start : checkedStart;
        return 1;
    }

    /** Returns whether a retry or dead letter may have outlived the part of the log in which it was first stored. */
    private boolean hasMovedCopies() {
        boolean[] found = {false};
        state.topics().forEach(topic -> {
            if (Names.isRetryTopic(topic.name()) || Names.isDeadLetterTopic(topic.name())) {
                found[0] |= IntStream.of(topic.queueNos())
                        .anyMatch(queueNo ->
                                log.queues().movedEnd(queueNo) > log.queues().minOffset(queueNo));
            }
        });
        return found[0];
    }
}
