package io.ternmq.node.admin.local;

import io.ternmq.admin.HealthProblem;
import io.ternmq.node.LocalShard;
import io.ternmq.shard.Shard;
import java.util.Optional;

/** Watches all that a shard's thread does, and the calls of all other threads to the shard's files. Thread-safe. */
final class ShardStalls {
    private final Shard shard;
    private final StallWatch writer;
    private final StallWatch files;

    ShardStalls(LocalShard led) {
        String name = led.identity().brokerName();
        this.shard = led.broker().shard();
        this.writer = new StallWatch(
                name, "a write to the log of " + name, () -> shard.stats().iterationInProgress(), led.clock());
        this.files = new StallWatch(name, "an access to the files of " + name, shard::oldestDiskCall, led.clock());
    }

    Optional<HealthProblem> check() {
        Optional<HealthProblem> ofFiles = files.check();
        return writer.check().or(() -> ofFiles);
    }
}
