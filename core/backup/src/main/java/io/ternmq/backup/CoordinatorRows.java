package io.ternmq.backup;

import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import org.jspecify.annotations.Nullable;

/**
 * The fields that a restore needs of the coordinator's stored rows, under their stored names. This module is part of the
 * embedded queue, so it cannot use the coordinator's own types.
 */
final class CoordinatorRows {
    /** By transactional id. */
    static final StateType<TransactionalId> IDS = StateType.of(StateKind.TRANSACTIONAL_ID, TransactionalId.class);

    /** By producer id, group, topic and queue. */
    static final StateType<Pending> PENDING_OFFSETS = StateType.of(StateKind.PENDING_OFFSET, Pending.class);

    /** By group, topic and queue. */
    static final StateType<OffsetMetadata> OFFSET_METADATA =
            StateType.of(StateKind.OFFSET_METADATA, OffsetMetadata.class);

    static final String PREPARE_COMMIT = "PREPARE_COMMIT";

    static final String COMPLETE_COMMIT = "COMPLETE_COMMIT";

    record TransactionalId(
            Producer producer,
            @Nullable Producer previous,
            String phase,
            int timeoutMs,
            long number,
            long startMs,
            long updatedMs,
            @Nullable Open open) {}

    record Producer(long id, int epoch) {}

    record Open(ProducerTransaction transaction, long decisionPosition) {}

    record Pending(long number, long offset, int leaderEpoch, String metadata) {}

    record OffsetMetadata(long offset, int leaderEpoch, String metadata) {}

    private CoordinatorRows() {}
}
