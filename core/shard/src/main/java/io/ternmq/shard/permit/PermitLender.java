package io.ternmq.shard.permit;

import io.ternmq.protocol.permit.PermitGrant;
import io.ternmq.protocol.permit.PermitReport;
import java.util.function.Consumer;

/** A shard's connection to the ledgers. Its methods run on the shard thread, and must neither block nor throw. */
public interface PermitLender {

    /** Returns whether other shards may exist. If not, the shard enforces the limits by itself. */
    boolean isShared();

    /**
     * @param censusId the last one that the shard was told for this group, or 0
     * @param response is called once, on any thread, also after a failure or timeout. The lender then wakes the shard
     */
    void exchange(String group, long censusId, PermitReport report, Consumer<PermitGrant> response);
}
