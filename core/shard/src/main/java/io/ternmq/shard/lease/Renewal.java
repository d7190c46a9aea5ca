package io.ternmq.shard.lease;

import java.util.concurrent.TimeUnit;

/**
 * Renews a consumer's leases automatically while it is connected, so that it need not extend them itself. Handles stay
 * valid. The renewal itself is not persisted: after a restart, the lease is an ordinary one.
 */
@FunctionalInterface
public interface Renewal {
    /** Renewal stops after this long, because the consumer is presumed stuck. */
    long MS_MAX = TimeUnit.HOURS.toMillis(3);

    /** Returns whether the consumer is still connected. Called on the shard thread; must be fast. */
    boolean isWanted();
}
