package io.ternmq.shard.lease;

import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.shard.claim.QueueClaim;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.command.Decision;
import java.util.stream.Stream;

/**
 * Assigns queues to pull consumers once the lease consumers are inactive. Lease consumers count as active in two
 * cases. The first is that one of them is processing a message. The second is that one of them is requesting messages,
 * and the queue either has a delayed message or had a delivery within the lock time. Shard thread only.
 */
final class ReaderAdmission {
    /**
     * A consumer that neither acknowledges nor extends a lease is assumed to be processing the message for at most this
     * long.
     */
    static final long HELD_MS_MAX = 300_000;

    private final LeaseTopics topics;
    private final QueueClaims claims;

    ReaderAdmission(LeaseTopics topics, QueueClaims claims) {
        this.topics = topics;
        this.claims = claims;
    }

    /** Returns whether the member now owns the queue; false while lease consumers use it. */
    boolean assign(QueueRef ref, Connection member, Decision decision) {
        long nowMs = decision.nowMs();
        if (claims.find(ref.group(), ref.topic(), ref.queueId()) == null) {
            decision.requireMemory(MemoryUse.LEASES, QueueClaims.growthBytes(ref.queueId()));
        }
        QueueClaim claim = claims.getOrAdd(ref.group(), ref.topic(), ref.queueId());
        QueueLeases queue = topics.get(ref);
        if (queue != null && claim.isLeased()) {
            if (isInUse(queue, nowMs)) {
                return false;
            }
            claim.endLease(queue.acknowledged(), nowMs);
        }
        claim.assign(member, nowMs);
        return true;
    }

    private boolean isInUse(QueueLeases queue, long nowMs) {
        return queue.isBeingProcessed(nowMs)
                || (isRequested(queue, nowMs) && queue.isActiveSince(nowMs - claims.lockMs()));
    }

    /**
     * Returns whether lease consumers are requesting messages from the queue. When a member leaves the group, all
     * earlier requests stop counting, because they may have come from that member. The remaining members will request
     * again.
     */
    private boolean isRequested(QueueLeases queue, long nowMs) {
        TopicLeases topic = queue.topic();
        long sinceMs = Math.max(nowMs - claims.lockMs(), claims.leftMs(topic.group()));
        return queue.lastRequestMs() > sinceMs
                || waiting(topic).anyMatch(wait -> !wait.isAbandoned() && wait.covers(queue.queueId()));
    }

    /** Returns the requests that wait on the topic. For a retry topic, these are all waiting requests of the group. */
    private Stream<LeasePoll> waiting(TopicLeases topic) {
        return Names.isRetryTopic(topic.name())
                ? topics.waitedFor(topic.group()).flatMap(each -> each.waiting().stream())
                : topic.waiting().stream();
    }
}
