package io.ternmq.broker.admin;

import io.ternmq.protocol.access.Principal;
import io.ternmq.shard.catalog.ReplicationFactor;
import io.ternmq.shard.command.Decision;

/** Stores the {@link ReplicationFactor}. */
public final class ReplicationFactorRecorder {
    private ReplicationFactorRecorder() {}

    /** Returns once the factor is committed. Call on the metadata shard. Throws a rejection. */
    public static void store(AdminExecutor executor, int replicas) {
        boolean _ = executor.callAs(Principal.OWNER, admin -> {
            admin.shard().change(decision -> {
                decision.requireSpace(Decision.RECORDS_BYTES);
                decision.put(ReplicationFactor.KEY, replicas);
            });
            return true;
        });
    }
}
