package io.ternmq.broker.core;

import io.ternmq.broker.member.Membership;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.claim.QueueClaim;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import org.jspecify.annotations.Nullable;

/**
 * Decides which member may pull a queue by offset, given that other members of the same group may be consuming by
 * lease. Non-members and members of broadcasting groups are not restricted. Thread-safe.
 */
public final class QueueOwnership {
    /** The interval at which a member retries to claim a queue that is being consumed by lease. */
    public static final long RETRY_MS = 500;

    private final Shard shard;
    private final Membership membership;

    QueueOwnership(Shard shard, Membership membership) {
        this.shard = shard;
        this.membership = membership;
    }

    /**
     * Returns the ownership claim that a member must hold to pull from the queue; null if it needs none. The member may
     * not hold the returned claim yet.
     */
    public @Nullable QueueClaim claim(String group, String topic, int queueId, Connection connection) {
        QueueClaim known = shard.claims().find(group, topic, queueId);
        if (known != null && known.wasOwnedBy(connection)) {
            return known;
        }
        if (!membership.sharesByOffset(group, connection)) {
            return null;
        }
        return known == null ? QueueClaim.NONE : known;
    }

    /**
     * Returns whether the member may read now, and counts the call as its heartbeat. If false, the member must acquire
     * the queue.
     */
    public boolean mayRead(QueueClaim claim, Connection connection) {
        return claim.renew(connection, shard.timeMs());
    }

    /**
     * Returns a command that tries to acquire a queue for the member. If the outcome is false, the member may retry
     * later.
     */
    public Command acquire(QueueRef queue, Connection connection, Outcome<Boolean> outcome) {
        return shard.leases().assignToReader(queue, connection, outcome);
    }

    /**
     * Returns the queue's claim after {@link #acquire} has completed. If the member disconnected during the
     * acquisition, its claim is released.
     */
    public @Nullable QueueClaim claimAfterAcquire(QueueRef queue, Connection connection) {
        QueueClaim claim = shard.claims().find(queue.group(), queue.topic(), queue.queueId());
        if (claim != null && !connection.isOpen()) {
            claim.release(connection);
        }
        return claim;
    }

    /**
     * Returns a command that commits the offset sent over the connection. A commit from a member also counts as its
     * heartbeat.
     */
    public Command commit(CommittedOffset offset, Connection connection, Outcome<CommittedOffset> outcome) {
        QueueClaim claim = claim(offset.group(), offset.topic(), offset.queueId(), connection);
        var _ = claim != null && mayRead(claim, connection);
        return commit(offset, claim, outcome);
    }

    /** Returns a command that commits an offset piggybacked on a pull. The pull has already counted as a heartbeat. */
    public Command commit(CommittedOffset offset, @Nullable QueueClaim claim, Outcome<CommittedOffset> outcome) {
        if (claim == null) {
            return StateCommands.commitOffset(offset, outcome);
        }
        return isWithinQueue(offset)
                ? StateCommands.reportOffset(offset, outcome)
                // the client gets a success response, but the stale offset is not stored
                : StateCommands.readProgress(progress -> offset, outcome);
    }

    /**
     * Returns whether the queue exists and the offset is not past its end. This detects stale offsets: a member that
     * keeps running after its topic, or all data, was deleted still reports its old offset.
     */
    private boolean isWithinQueue(CommittedOffset offset) {
        Topic topic = shard.catalog().topic(offset.topic());
        return topic != null
                && topic.hasQueue(offset.queueId())
                && offset.offset() <= shard.queues().highWatermark(topic.queueNo(offset.queueId()));
    }

    void onMemberLeft(String group, Connection connection) {
        shard.claims().memberLeft(group, connection, shard.timeMs());
    }
}
