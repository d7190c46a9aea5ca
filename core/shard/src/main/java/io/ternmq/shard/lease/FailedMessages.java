package io.ternmq.shard.lease;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.delivery.Deadlines;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Moves failed messages out of their queue: to the dead-letter topic after the last attempt, or to the retry topic if
 * the retry delay is long or they crowd a fair group's window, so that they wait on disk instead of on the heap. Shard
 * thread only.
 */
final class FailedMessages {
    /** Messages with at least this retry delay wait on disk. */
    static final long LONG_DELAY_MS = 60_000;

    /** Limits per command; the last message may exceed the byte limit. */
    private static final int COUNT_MAX = 128;

    private static final long BYTES_MAX = 256 * 1024;
    /**
     * Lease records may use at most 1/n of a command's size limit, where n is this value. The rest is left for the
     * message copies.
     */
    private static final int LEASE_RECORDS_DIVISOR = 4;
    /** The retry delay when dead-lettering fails or the disk is full. */
    private static final long RETRY_MS = 10_000;

    private final ShardState state;
    private final RetryCopier copier;
    private final ArrayDeque<MessageLease> failed = new ArrayDeque<>();
    /** The leases polled by the current command, in order. */
    private final ArrayDeque<MessageLease> polled = new ArrayDeque<>();

    private boolean closing;

    FailedMessages(CommitLog log, ShardState state) {
        this.state = state;
        this.copier = new RetryCopier(log, state);
    }

    /**
     * @param messageLease the lease of a message that has no attempts left or has a long retry delay. The consumer may
     *     still acknowledge the message before it is moved
     */
    void add(MessageLease messageLease) {
        failed.add(messageLease);
    }

    /** Returns how often a message was delivered before it was moved to the retry topic. It may read the log. */
    int earlierAttempts(MessageLease lease) {
        return Names.isRetryTopic(lease.queue().topic().name())
                ? copier.earlierAttempts(lease.queue().queueNo(), lease.offset())
                : 0;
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
        if (moves.isRejected()) {
            rollBack(nowMs);
        }
        polled.clear();
        return 1;
    }

    /** Rolls back a failed command: the offending message is retried later, the others immediately. */
    private void rollBack(long nowMs) {
        // The leases are already closed in memory. Continuing would persist them as closed although the message copies
        // were not written.
        if (closing) {
            throw new IllegalStateException("failed to record moved messages as acknowledged");
        }
        MessageLease culprit = polled.pollLast();
        if (culprit != null) {
            retryLater(culprit, nowMs);
        }
        while (!polled.isEmpty()) {
            failed.addFirst(polled.removeLast());
        }
    }

    /**
     * Copies messages and, in the same atomic write, records the originals as acknowledged. Leases are closed only
     * after all copies were made, because a failing command writes nothing.
     */
    private void moveSome(Decision decision) {
        closing = false;
        if (!decision.hasSpace(RetryCopier.OVERHEAD_BYTES)) {
            failed.forEach(messageLease -> retryLater(messageLease, decision.nowMs()));
            failed.clear();
            return;
        }
        Set<MessageLease> moved = new LinkedHashSet<>();
        Set<QueueLeases> visited = new HashSet<>();
        long recordBytesMax = decision.limits().commandBytesMax() / LEASE_RECORDS_DIVISOR;
        long recordBytes = 0;
        long bytesMax = copier.copiedBytes() + BYTES_MAX;
        for (int count = 0;
                count < COUNT_MAX && copier.copiedBytes() < bytesMax && recordBytes < recordBytesMax;
                count++) {
            MessageLease messageLease = failed.poll();
            if (messageLease == null) {
                break;
            }
            polled.add(messageLease);
            recordBytes +=
                    visited.add(messageLease.queue()) ? messageLease.queue().recordBytes() : 0;
            if (shouldMove(messageLease, decision.nowMs())
                    && !moved.contains(messageLease)
                    && move(messageLease, decision)) {
                moved.add(messageLease);
            }
        }
        closing = true;
        Set<QueueLeases> queues = new LinkedHashSet<>();
        for (MessageLease messageLease : moved) {
            messageLease.queue().close(messageLease);
            queues.add(messageLease.queue());
        }
        queues.forEach(queue -> persist(queue, decision));
    }

    private static boolean shouldMove(MessageLease messageLease, long nowMs) {
        return switch (messageLease.state()) {
            case EXHAUSTED -> true;
            case DELAYED ->
                messageLease.deadlineMs() - nowMs >= LONG_DELAY_MS / 2
                        || messageLease.queue().window().isCrowdedByRetries();
            default -> false; // the consumer changed the lease in the meantime
        };
    }

    /** Returns whether the message's lease in this queue can be closed. */
    private boolean move(MessageLease messageLease, Decision decision) {
        GroupConfig group = state.groups().get(messageLease.queue().topic().group());
        RetryCopier.Result result = group == null ? RetryCopier.Result.GONE : copy(messageLease, group, decision);
        return switch (result) {
            case COPIED, GONE -> true;
            case NO_ROOM, TOO_LARGE -> {
                retryLater(messageLease, decision.nowMs());
                yield false;
            }
        };
    }

    private RetryCopier.Result copy(MessageLease messageLease, GroupConfig group, Decision decision) {
        RetryCopier.Failed message = new RetryCopier.Failed(
                messageLease.queue().queueNo(), messageLease.offset(), messageLease.attempts(), messageLease.failure());
        return messageLease.state() == MessageLease.State.EXHAUSTED
                ? copier.copyToDeadLetters(message, group, decision)
                : copier.retry(
                        message,
                        group,
                        messageLease.retryMax(),
                        messageLease.deadlineMs() - decision.nowMs(),
                        decision);
    }

    /**
     * Called when a message could not be moved. If the message is out of retries, schedules another attempt to
     * dead-letter it. Any other message stays in its queue until its retry is due.
     */
    private static void retryLater(MessageLease messageLease, long nowMs) {
        if (messageLease.state() == MessageLease.State.EXHAUSTED) {
            Deadlines deadlines = messageLease.queue().topic().deadlines();
            messageLease.renew(nowMs, nowMs + RETRY_MS, deadlines);
        }
    }

    /**
     * Records the queue's leases and its committed offset. The offset is included because the queue's lease state may
     * be evicted from memory as soon as it has no in-flight messages.
     */
    private static void persist(QueueLeases queue, Decision decision) {
        TopicLeases topic = queue.topic();
        CommittedOffset floor = new CommittedOffset(topic.group(), topic.name(), queue.queueId(), queue.floorOffset());
        decision.append(new OffsetsCommitted(List.of(floor)));
        decision.progress().commit(floor);
        decision.append(queue.toRecord(decision.nowMs()));
    }
}
