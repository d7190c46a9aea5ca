package io.ternmq.protocol.send;

import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a transactional id.
 *
 * @param previous the incarnation that {@code producer} continues, and that may not have learned of it; null if that one is fenced for good
 * @param number of the latest transaction; 0 before the first
 * @param startMs of the latest transaction; -1 if the phase is {@link Phase#EMPTY}
 * @param open null unless a transaction is ongoing, or has yet to end in some shard
 * @param owner the user, or without one the IP address, of the id's latest producer; null if a release before 0.5 has
 *     written the state
 */
public record TransactionalId(
        ProducerEpoch producer,
        @Nullable ProducerEpoch previous,
        Phase phase,
        int timeoutMs,
        long number,
        long startMs,
        long updatedMs,
        @Nullable Open open,
        @Nullable String owner) {

    /** By transactional id, in the metadata shard. */
    public static final StateType<TransactionalId> STORED =
            StateType.of(StateKind.TRANSACTIONAL_ID, TransactionalId.class);

    public static final long NO_POSITION = -1;

    /**
     * The first partition or offset makes a transaction ONGOING. The decision leads to a PREPARE phase, and its end in
     * the last shard to the COMPLETE phase. A new producer starts at EMPTY.
     */
    public enum Phase {
        EMPTY,
        ONGOING,
        PREPARE_COMMIT,
        PREPARE_ABORT,
        COMPLETE_COMMIT,
        COMPLETE_ABORT;

        public boolean isPrepared() {
            return this == PREPARE_COMMIT || this == PREPARE_ABORT;
        }

        public boolean isCommit() {
            return this == PREPARE_COMMIT || this == COMPLETE_COMMIT;
        }

        public boolean isAbort() {
            return this == PREPARE_ABORT || this == COMPLETE_ABORT;
        }
    }

    /**
     * A transaction that has not ended everywhere.
     *
     * @param partitions by stored topic name, numbered across shards
     * @param shards those in which it may have begun, for records or for offsets
     * @param decisionPosition of the decision in the metadata shard's log; -1 before it
     */
    public record Open(
            ProducerTransaction transaction,
            Map<String, Set<Integer>> partitions,
            Set<Integer> shards,
            long decisionPosition) {}

    public Open requireOpen() {
        return Objects.requireNonNull(open);
    }

    public boolean isOverdue(long nowMs) {
        return phase == Phase.ONGOING && nowMs - startMs > timeoutMs;
    }

    public TransactionalId decidedAt(long position) {
        Open was = requireOpen();
        return with(phase, new Open(was.transaction, was.partitions, was.shards, position));
    }

    /** Returns the state after the decided transaction has ended in every shard. */
    public TransactionalId completed() {
        return with(phase.isCommit() ? Phase.COMPLETE_COMMIT : Phase.COMPLETE_ABORT, null);
    }

    private TransactionalId with(Phase newPhase, @Nullable Open newOpen) {
        return new TransactionalId(producer, previous, newPhase, timeoutMs, number, startMs, updatedMs, newOpen, owner);
    }
}
