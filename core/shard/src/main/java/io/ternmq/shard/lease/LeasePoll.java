package io.ternmq.shard.lease;

import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.PollOutcome;
import io.ternmq.shard.delivery.Deadlines;
import io.ternmq.shard.state.ShardState;
import org.jspecify.annotations.Nullable;

/**
 * A lease request that may long-poll for messages, without occupying a thread. {@link #result()} is available once
 * {@link #onCommitted()} is called.
 */
public abstract class LeasePoll extends Command implements Deadlines.Timed {
    public static final int ANY_QUEUE = -1;

    /**
     * The request parameters.
     *
     * @param queueId a queue of the topic, or {@link #ANY_QUEUE}
     * @param fromLatest whether a group without an offset starts at the last message instead of the first; applies
     *     only if the queue's first message was deleted or is not recent
     * @param tagFilter tests tag hashes; filtered-out messages count as acknowledged for the group
     * @param ordering which messages are delivered in order, one batch at a time
     * @param withRetries whether to also receive from the group's retry topic, regardless of the original topic
     * @param deadlineMs the long-poll deadline in epoch milliseconds; 0 not to wait
     * @param member the consumer's canary lane, or {@link LaneMember#BASE} for a regular consumer
     */
    public record Request(
            String group,
            String topic,
            int queueId,
            boolean fromLatest,
            LeaseFilter tagFilter,
            Ordering ordering,
            boolean withRetries,
            long deadlineMs,
            LaneMember member) {}

    private final Leases leases;
    private final Request request;
    private final PollOutcome<?> outcome;
    private @Nullable LaneMembership membership;
    private boolean searchIncomplete;
    private long timerId = Deadlines.NONE;
    private boolean expired;
    private boolean hasWaited;
    private ReceiveOutcome.Kind result = ReceiveOutcome.Kind.NOTHING;

    LeasePoll(Leases leases, Request request, PollOutcome<?> outcome) {
        this.outcome = outcome;
        this.leases = leases;
        this.request = request;
    }

    @Override
    public final void decide(Decision decision) {
        if (decision.admitsChange(this)) {
            leases.waits().decide(this, decision);
        }
    }

    public final Request request() {
        return request;
    }

    /** Returns the result, valid after completion. */
    public final ReceiveOutcome.Kind result() {
        return result;
    }

    final boolean isAbandoned() {
        return outcome.isAbandoned();
    }

    @Override
    public final int heapBytes() {
        return super.heapBytes() + outcome.heapBytes();
    }

    @Override
    protected final void onRejected(ErrorCode reason, String detail) {
        outcome.onRejected(reason, detail);
    }

    /** Tries to satisfy the request, and returns whether messages were found. */
    abstract boolean tryReceive(TopicLeases topic, MessageSelector selector, Decision decision);

    @Override
    public final void due(long nowMs) {
        leases.waits().expire(this);
    }

    final void end(ReceiveOutcome.Kind newResult) {
        result = newResult;
    }

    final boolean mayWait(long nowMs) {
        return !expired && request.deadlineMs > nowMs;
    }

    final boolean isWaiting() {
        return timerId != Deadlines.NONE;
    }

    /**
     * Joins the request's canary lane, unless already joined. Returns false if the limit on lanes or on lane members
     * is reached.
     */
    final boolean join(Lanes lanes, long nowMs) {
        if (membership == null && !request.member.isBase()) {
            membership = lanes.join(request.group, request.topic, request.member, nowMs);
            return membership != null;
        }
        return true;
    }

    /** Returns whether this request may receive from the queue and comes from a consumer without a canary lane. */
    final boolean covers(int queueId) {
        return request.member.isBase() && (request.queueId == ANY_QUEUE || request.queueId == queueId);
    }

    /** Returns whether the consumer has left its canary lane since it made this request. */
    final boolean hasLeft() {
        return membership != null && membership.hasLeft();
    }

    /** Records whether the last search for messages was complete, or stopped at a limit. */
    final void searched(boolean all) {
        searchIncomplete = !all;
    }

    final boolean isSearchIncomplete() {
        return searchIncomplete;
    }

    /** Returns the consumer's canary lane membership, or null for a consumer without a lane. */
    final @Nullable LaneMembership membership() {
        return membership;
    }

    final boolean hasExpired() {
        return expired;
    }

    final boolean hasWaited() {
        return hasWaited;
    }

    final void beginWaiting(Deadlines deadlines) {
        hasWaited = true;
        timerId = deadlines.schedule(this, request.deadlineMs);
        if (membership != null) {
            membership.beginWaiting();
        }
    }

    /** @param nowMs the shard time, or slightly earlier */
    final void endWaiting(long nowMs, Deadlines deadlines) {
        deadlines.cancel(timerId);
        timerId = Deadlines.NONE;
        if (membership != null) {
            membership.endWaiting();
            if (!isAbandoned()) {
                membership.heartbeat(nowMs);
            }
        }
    }

    /** Ends the wait; the request runs once more without waiting. */
    final void expire() {
        expired = true;
        timerId = Deadlines.NONE;
    }

    /** Rejects the request if its group or topic does not exist, and returns whether it did. */
    final boolean rejectIfMissing(ShardState state) {
        if (state.groups().get(request.group) == null) {
            reject(ErrorCode.UNKNOWN_GROUP, "group: " + request.group + " (expected: one that exists)");
            return true;
        }
        if (state.topics().get(request.topic) == null) {
            reject(ErrorCode.UNKNOWN_TOPIC, "topic: " + request.topic + " (expected: one that exists)");
            return true;
        }
        return false;
    }
}
