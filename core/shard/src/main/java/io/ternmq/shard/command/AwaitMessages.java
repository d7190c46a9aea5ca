package io.ternmq.shard.command;

import io.ternmq.protocol.request.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A long poll that waits, without a thread, until one of its queues has a message at or after an offset.
 * Its outcome signals that the caller should read again or that the deadline has passed.
 */
public final class AwaitMessages extends Command {
    /** The heap that each queue after the first takes, here and in the shard's index of waiters. */
    private static final int FURTHER_QUEUE_BYTES = 128;

    private final int queueNo;
    private final long offset;
    private final List<Unread> further;
    private final int @Nullable [] tagHashes;
    private final long deadlineMs;
    private final boolean readsUncommitted;
    private final PollOutcome<Boolean> outcome;

    /** A queue and its first unread offset. */
    public record Unread(int queueNo, long offset) {}

    /**
     * @param offset the first unread offset
     * @param tagHashes the tag hashes to wake up for; null for any
     * @param deadlineMs in epoch milliseconds
     */
    public AwaitMessages(
            int queueNo, long offset, int @Nullable [] tagHashes, long deadlineMs, PollOutcome<Boolean> outcome) {
        this.queueNo = queueNo;
        this.offset = offset;
        this.further = List.of();
        this.tagHashes = tagHashes;
        this.readsUncommitted = false;
        this.outcome = outcome;
        this.deadlineMs = deadlineMs;
    }

    /** @param queues at least one, and none twice */
    public AwaitMessages(List<Unread> queues, boolean readsUncommitted, long deadlineMs, PollOutcome<Boolean> outcome) {
        this.queueNo = queues.get(0).queueNo();
        this.offset = queues.get(0).offset();
        this.further = List.copyOf(queues.subList(1, queues.size()));
        this.tagHashes = null;
        this.readsUncommitted = readsUncommitted;
        this.outcome = outcome;
        this.deadlineMs = deadlineMs;
    }

    @Override
    public int heapBytes() {
        return super.heapBytes() + further.size() * FURTHER_QUEUE_BYTES + outcome.heapBytes();
    }

    @Override
    public void decide(Decision decision) {
        decision.await(this);
    }

    @Override
    protected void onCommitted() {
        outcome.onCommitted(true);
    }

    @Override
    protected void onRejected(ErrorCode reason, String detail) {
        outcome.onRejected(reason, detail);
    }

    public boolean isAbandoned() {
        return outcome.isAbandoned();
    }

    /** Returns whether the reader also gets the messages that an open transaction holds back. */
    public boolean readsUncommitted() {
        return readsUncommitted;
    }

    public int queueCount() {
        return 1 + further.size();
    }

    public int queueNo(int i) {
        return i == 0 ? queueNo : further.get(i - 1).queueNo();
    }

    public long offset(int i) {
        return i == 0 ? offset : further.get(i - 1).offset();
    }

    public long deadlineMs() {
        return deadlineMs;
    }

    public boolean wants(int tagHash) {
        if (tagHashes == null) {
            return true;
        }
        for (int wanted : tagHashes) {
            if (wanted == tagHash) {
                return true;
            }
        }
        return false;
    }
}
