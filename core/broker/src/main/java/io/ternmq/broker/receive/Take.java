package io.ternmq.broker.receive;

import io.ternmq.broker.lease.LaneMember;
import io.ternmq.broker.lease.LeaseWait;
import io.ternmq.broker.lease.Renewal;
import io.ternmq.broker.lease.TakeMessages;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.traffic.Gate;
import io.ternmq.protocol.message.HostAddress;
import org.jspecify.annotations.Nullable;

/**
 * A request to receive messages by lease.
 *
 * @param queueId a queue, or {@link #ANY_QUEUE}
 * @param subscription the filter; retried messages are delivered regardless of their tag
 * @param isExact whether to compare tags and not only their hashes, for clients that do not filter again
 * @param isOrdered whether messages with the same ordering key are delivered one after another
 * @param withRetries whether to receive from the group's retry topic too
 * @param fromLatest whether a new group starts at the end of a queue whose first message is deleted or not recent
 * @param bytesMax the size limit, which a single message may exceed
 * @param invisibleMs the lease duration
 * @param waitMs the long-poll timeout; 0 to return immediately
 * @param lane the caller's lane
 * @param renewal extends the leases automatically; may be null
 * @param attemptId makes a retry after a lost response idempotent; may be null
 */
public record Take(
        String group,
        String topic,
        int queueId,
        Subscription subscription,
        boolean isExact,
        boolean isOrdered,
        boolean withRetries,
        boolean fromLatest,
        int countMax,
        int bytesMax,
        long invisibleMs,
        long waitMs,
        LaneMember lane,
        @Nullable Renewal renewal,
        @Nullable String attemptId) {
    public static final int ANY_QUEUE = LeaseWait.ANY_QUEUE;

    /** @param deadlineMs the long-poll deadline in shard time; 0 to return immediately */
    LeaseWait.Request wanted(long deadlineMs) {
        return new LeaseWait.Request(
                group,
                topic,
                queueId,
                fromLatest,
                TagHashes.of(subscription)::matches,
                isOrdered,
                withRetries,
                deadlineMs,
                lane);
    }

    /**
     * @param gate the rate limits to apply
     * @param room the response memory available to the client, in bytes
     */
    TakeMessages.Terms terms(Gate gate, long room, long nowMs, HostAddress client) {
        return new TakeMessages.Terms(
                gate.messagesMax(countMax, nowMs),
                gate.bytesMax((int) Math.min(bytesMax, room), nowMs),
                invisibleMs,
                renewal,
                attemptId,
                client);
    }
}
