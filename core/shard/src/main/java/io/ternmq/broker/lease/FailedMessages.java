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
 * Moves messages out of their queue that a group could not handle: to its dead letters after the last attempt, and to its retry topic when the
 * next attempt is far away, so that a message that waits for long takes disk and no heap. Shard thread only.
 */
final class FailedMessages {
    /** A message whose retry is at least so far away waits on the disk. */
    static final long FAR_MS = 60_000;

    /** One command copies so many at most; and no further one once it has that many bytes. */
    private static final int COUNT_MAX = 128;

    private static final long BYTES_MAX = 256 * 1024;
    /** What is noted of the queues has such a part of what a command may bring, so that it always fits beside the copies. */
    private static final int NOTES_PART = 4;
    /** Where the disk has no room for a dead letter, or it cannot be copied. */
    private static final long TRY_AGAIN_MS = 10_000;

    private final ShardState state;
    private final RetryCopier copier;
    private final ArrayDeque<Lease> failed = new ArrayDeque<>();
    /** What the present command has taken of them, the last one last. */
    private final ArrayDeque<Lease> taken = new ArrayDeque<>();

    private boolean closing;

    FailedMessages(CommitLog log, ShardState state) {
        this.state = state;
        this.copier = new RetryCopier(log);
    }

    /** @param lease exhausted; or delayed for long, and then it may still be acknowledged before it is moved */
    void add(Lease lease) {
        failed.add(lease);
    }

    boolean isEmpty() {
        return failed.isEmpty();
    }

    /** Hands over a command that moves some. @return how many commands */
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

    /** No copy was written: the message that could not be copied is tried again later, the others at once. */
    private void takeBack(long nowMs) {
        if (closing) { // they count as done, and going on would make that last
            throw new IllegalStateException("messages that were moved could not be noted as done");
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
     * What is copied is noted to be done in the same command: a crash leaves both or neither. It is closed only when all copies are made,
     * since a command that fails writes none.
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
            default -> false; // its consumer has decided otherwise meanwhile
        };
    }

    /** @return whether the message is done here */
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

    /** Another attempt to make it a dead letter; what is delayed stays where it is until it is retried. */
    private static void tryAgain(Lease lease, long nowMs) {
        if (lease.state() == Lease.State.EXHAUSTED) {
            Deadlines deadlines = lease.queue().topic().deadlines();
            lease.renew(nowMs, nowMs + TRY_AGAIN_MS, deadlines);
        }
    }

    /** With the offset, since a queue of which nothing is open may be forgotten from now on. */
    private static void note(QueueLeases queue, Decision decision) {
        TopicLeases topic = queue.topic();
        CommittedOffset floor = new CommittedOffset(topic.group(), topic.name(), queue.queueId(), queue.floorOffset());
        decision.append(new OffsetsCommitted(List.of(floor)));
        decision.progress().commit(floor);
        decision.append(queue.note(decision.nowMs()));
    }
}
