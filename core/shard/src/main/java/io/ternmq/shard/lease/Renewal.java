package io.ternmq.shard.lease;

import java.util.concurrent.TimeUnit;

/**
 * Renews a consumer's leases automatically while the consumer is connected, so that the consumer does not have to
 * extend them. Lease handles stay valid across renewals. Automatic renewal is not persisted: after a restart, the
 * lease is no longer renewed.
 */
@FunctionalInterface
public interface Renewal {
    /** Renewal stops after this long, because the consumer is presumed stuck. */
    long MS_MAX = TimeUnit.HOURS.toMillis(3);

    /** Returns whether the consumer is still connected. Called on the shard thread; must be fast. */
    boolean isWanted();
}
