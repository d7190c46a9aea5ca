package io.ternmq.broker.lease;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.InternalCommand;
import io.ternmq.broker.delivery.Deadlines;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.record.OffsetsCommitted;
import io.ternmq.broker.state.ShardState;
import io.ternmq.log.CommitLog;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Moves failed messages out of their queue: to the dead-letter topic after the last attempt, or to the retry topic if
 * the retry delay is long, so that they wait on disk instead of on the heap. Shard thread only.
 */
final class FailedMessages {
    /** Messages with at least this retry delay wait on disk. */
    static final long FAR_MS = 60_000;

    /** Limits per command; the last message may exceed the byte limit. */
    private static final int COUNT_MAX = 128;

    private static final long BYTES_MAX = 256 * 1024;
    /** Lease records may use the command size limit divided by this value, so they always fit next to the copies. */
    private static final int NOTES_PART = 4;
    /** The retry delay when dead-lettering fails or the disk is full. */
    private static final long TRY_AGAIN_MS = 10_000;

    private final ShardState state;
    private final RetryCopier copier;
    private final ArrayDeque<Lease> failed = new ArrayDeque<>();
    /** The leases polled by the current command, in order. */
    private final ArrayDeque<Lease> taken = new ArrayDeque<>();

    private boolean closing;

    FailedMessages(CommitLog log, ShardState state) {
        this.state = state;
        this.copier = new RetryCopier(log);
    }

    /**
     * @param lease an exhausted lease, or one with a long delay, which may still be acknowledged before it is moved
     */
    void add(Lease lease) {
        failed.add(lease);
    }

    boolean isEmpty() {
        return failed.isEmpty();
    }

    /** Submits a command that moves some messages, and returns the number of commands. */
    int decide(long nowMs, Consumer<Command> executor) {
        if (failed.isEmpty()) {
            return 0;
        }
        Command moves = new InternalCommand(this::moveSome);
        executor.accept(moves);
        if (moves.isRefused()) {
            takeBack(nowMs);
        }
        taken.clear();
        return 1;
    }

    /** Rolls back a failed command: the offending message is retried later, the others immediately. */
    private void takeBack(long nowMs) {
        if (closing) { // the leases are already closed in memory, and continuing would persist that without the copies
            throw new IllegalStateException("failed to record moved messages as acknowledged");
        }
        Lease culprit = taken.pollLast();
        if (culprit != null) {
            tryAgain(culprit, nowMs);
        }
        while (!taken.isEmpty()) {
            failed.addFirst(taken.removeLast());
        }
    }

    /**
     * Copies messages and records them as acknowledged atomically. Leases are closed only after all copies were made,
     * because a failing command writes nothing.
     */
    private void moveSome(Decision decision) {
        closing = false;
        if (!decision.hasRoom(RetryCopier.ROOM_BYTES)) {
            failed.forEach(lease -> tryAgain(lease, decision.nowMs()));
            failed.clear();
            return;
        }
        Set<Lease> moved = new LinkedHashSet<>();
        Set<QueueLeases> met = new HashSet<>();
        long notesMax = decision.limits().commandBytesMax() / NOTES_PART;
        long noteBytes = 0;
        long bytesMax = copier.copiedBytes() + BYTES_MAX;
        for (int count = 0; count < COUNT_MAX && copier.copiedBytes() < bytesMax && noteBytes < notesMax; count++) {
            Lease lease = failed.poll();
            if (lease == null) {
                break;
            }
            taken.add(lease);
            noteBytes += met.add(lease.queue()) ? lease.queue().noteBytes() : 0;
            if (isToMove(lease, decision.nowMs()) && !moved.contains(lease) && move(lease, decision)) {
                moved.add(lease);
            }
        }
        closing = true;
        Set<QueueLeases> queues = new LinkedHashSet<>();
        for (Lease lease : moved) {
            lease.queue().close(lease);
            queues.add(lease.queue());
        }
        queues.forEach(queue -> note(queue, decision));
    }

    private static boolean isToMove(Lease lease, long nowMs) {
        return switch (lease.state()) {
            case EXHAUSTED -> true;
            case DELAYED -> lease.deadlineMs() - nowMs >= FAR_MS / 2;
            default -> false; // the consumer changed the lease in the meantime
        };
    }

    /** Returns whether the message's lease in this queue can be closed. */
    private boolean move(Lease lease, Decision decision) {
        GroupConfig group = state.groups().get(lease.queue().topic().group());
        RetryCopier.Result result = group == null ? RetryCopier.Result.GONE : copy(lease, group, decision);
        return switch (result) {
            case COPIED, GONE -> true;
            case NO_ROOM, TOO_LARGE -> {
                tryAgain(lease, decision.nowMs());
                yield false;
            }
        };
    }

    private RetryCopier.Result copy(Lease lease, GroupConfig group, Decision decision) {
        RetryCopier.Failed message =
                new RetryCopier.Failed(lease.queue().queueNo(), lease.offset(), lease.attempts(), lease.failure());
        return lease.state() == Lease.State.EXHAUSTED
                ? copier.bury(message, group, decision)
                : copier.retry(message, group, lease.retryMax(), lease.deadlineMs() - decision.nowMs(), decision);
    }

    /** Schedules another dead-lettering attempt. A delayed message just stays in its queue until its retry. */
    private static void tryAgain(Lease lease, long nowMs) {
        if (lease.state() == Lease.State.EXHAUSTED) {
            Deadlines deadlines = lease.queue().topic().deadlines();
            lease.renew(nowMs, nowMs + TRY_AGAIN_MS, deadlines);
        }
    }

    /** Also records the committed offset, because a queue without in-flight messages may be evicted from now on. */
    private static void note(QueueLeases queue, Decision decision) {
        TopicLeases topic = queue.topic();
        CommittedOffset floor = new CommittedOffset(topic.group(), topic.name(), queue.queueId(), queue.floorOffset());
        decision.append(new OffsetsCommitted(List.of(floor)));
        decision.progress().commit(floor);
        decision.append(queue.note(decision.nowMs()));
    }
}
