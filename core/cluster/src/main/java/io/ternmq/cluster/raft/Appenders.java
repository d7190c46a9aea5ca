package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.NodeIdentity;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link FollowerAppender}s of one server share. Thread-safe.
 *
 * @param identity the local TLS identity; null without inter-node TLS
 * @param timeoutMs how long a follower may be silent before its link is replaced
 */
record Appenders(@Nullable NodeIdentity identity, int timeoutMs, ConfirmationOrder confirmations, NanoClock clock) {
    private static final ScopedValue<Boolean> URGENT_PROPOSAL = ScopedValue.newInstance();

    /** Runs a proposal, whose thread may then send the entry. Other callers of an appender may hold Ratis' locks. */
    static <T, X extends Throwable> T propose(boolean isUrgent, ScopedValue.CallableOp<T, X> proposal) throws X {
        return ScopedValue.where(URGENT_PROPOSAL, isUrgent).call(proposal);
    }

    boolean isProposing() {
        return URGENT_PROPOSAL.isBound();
    }

    boolean isProposalUrgent() {
        return URGENT_PROPOSAL.orElse(false);
    }
}
