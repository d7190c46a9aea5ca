package io.ternmq.broker.receive;

import io.ternmq.broker.traffic.ConsumeLimiter;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.shard.lease.AcquireLeases;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.lease.LeasePoll;
import io.ternmq.shard.lease.Renewal;
import org.jspecify.annotations.Nullable;

/**
 * A request to receive messages by lease.
 *
 * @param queueId a queue, or {@link #ANY_QUEUE}
 * @param subscription the filter; retried messages are delivered regardless of their tag
 * @param isExact whether to compare tags and not only their hashes, for clients that do not filter again
 * @param ordering which messages are delivered one after another
 * @param withRetries whether to receive from the group's retry topic too
 * @param fromLatest whether a new group starts at the end of a queue; applies only if the queue's first message is
 *     deleted or not recent
 * @param bytesMax the size limit, which a single message may exceed
 * @param invisibleMs the lease duration
 * @param waitMs the long-poll timeout; 0 to return immediately
 * @param lane the caller's canary lane
 * @param renewal extends the leases automatically; may be null
 * @param attemptId makes a retry after a lost response idempotent; may be null
 * @param perKeyMax see {@link AcquireLeases.Options}
 */
public record LeaseRequest(
        String group,
        String topic,
        int queueId,
        TopicSubscription subscription,
        boolean isExact,
        Ordering ordering,
        boolean withRetries,
        boolean fromLatest,
        int countMax,
        int bytesMax,
        long invisibleMs,
        long waitMs,
        LaneMember lane,
        @Nullable Renewal renewal,
        @Nullable String attemptId,
        int perKeyMax) {
    public static final int ANY_QUEUE = LeasePoll.ANY_QUEUE;

    /** @param deadlineMs the long-poll deadline on the shard's monotonic clock; 0 to return immediately */
    LeasePoll.Request toWaitRequest(long deadlineMs, RequestFilter filter) {
        return new LeasePoll.Request(
                group, topic, queueId, fromLatest, filter, ordering, withRetries, deadlineMs, lane);
    }

    /**
     * @param consumeLimiter the rate limits to apply
     * @param availableBytes the response memory available to the client, in bytes
     */
    AcquireLeases.Options toOptions(
            ConsumeLimiter consumeLimiter, long availableBytes, long nowMs, HostAddress client) {
        return new AcquireLeases.Options(
                consumeLimiter.messagesMax(countMax, nowMs),
                consumeLimiter.bytesMax((int) Math.min(bytesMax, availableBytes), nowMs),
                invisibleMs,
                renewal,
                attemptId,
                client,
                perKeyMax);
    }
}
