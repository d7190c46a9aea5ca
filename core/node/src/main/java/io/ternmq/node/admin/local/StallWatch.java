package io.ternmq.node.admin.local;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.node.LocalShard;
import io.ternmq.shard.ShardStats;
import java.time.Instant;
import java.util.Optional;

/**
 * Notices a shard whose thread does not return from a write. The shard cannot report that itself, so this class compares
 * what two checks see. Thread-safe.
 */
final class StallWatch {
    private static final long STALLED_MS_MIN = 5_000;

    private final LocalShard shard;
    private long batch;
    private long firstSeenMs;

    StallWatch(LocalShard shard) {
        this.shard = shard;
    }

    synchronized Optional<HealthProblem> check() {
        long nowMs = shard.clock().time();
        ShardStats stats = shard.broker().stats();
        long current = stats.stoppedReason() == null ? stats.iterationInProgress() : 0;
        if (current != batch) {
            batch = current;
            firstSeenMs = nowMs;
        }
        if (current == 0 || nowMs - firstSeenMs < STALLED_MS_MIN) {
            return Optional.empty();
        }
        String name = shard.identity().brokerName();
        return Optional.of(ProblemKind.WRITES_STALLED
                .at(
                        name,
                        "a write to the log of " + name + " has not ended for " + (nowMs - firstSeenMs) / 1_000 + " s")
                .withSince(Instant.ofEpochMilli(firstSeenMs)));
    }
}
