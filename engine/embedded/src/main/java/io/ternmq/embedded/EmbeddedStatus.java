package io.ternmq.embedded;

import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.shard.ShardStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports health and lag without blocking. Thread-safe. */
record EmbeddedStatus(EmbeddedShardAccess access, EmbeddedNode node) {

    /** Reports the same reasons as a server's health endpoint, with remedies that apply to an application. */
    Health health() {
        ShardStats stats = access.shard().stats();
        if (access.isClosed() || stats.stoppedReason() != null) {
            return Health.down(
                    access.isClosed()
                            ? "closed"
                            : "stopped: " + stats.stoppedReason() + "; reopen the queue to recover");
        }
        List<String> reasons = new ArrayList<>();
        String readOnly = access.shard().readOnlyReason();
        if (readOnly != null) {
            reasons.add("read-only: " + readOnly + "; open it with accept-damage=true to allow writes again");
        }
        if (access.shard().space().isFull()) {
            reasons.add("disk full: sends are rejected until space is freed");
        }
        if (stats.corruptionCount() > 0) {
            reasons.add("corruption: " + stats.corruptionCount()
                    + " ranges of the log are unreadable; see the application log for their positions");
        }
        return Health.degradedBy(reasons);
    }

    /** Returns a group's lag in a topic; zero if either does not exist. */
    CompletableFuture<Lag> lag(String group, String topic) {
        CommandFuture<Lag> result = new CommandFuture<>();
        node.shard()
                .adminExecutor()
                .submit(node.shard().client(node.client()), service -> lag(service, group, topic), result);
        return result;
    }

    private static Lag lag(AdminService service, String group, String topic) {
        Lag sum = Lag.NONE;
        if (service.groups().exists(group)) {
            for (PartitionOffsets partition : service.consumption().of(group, List.of(topic))) {
                sum = sum.plus(new Lag(
                        partition.lag(), Duration.ofMillis(service.consumption().waitingMs(partition))));
            }
        }
        return sum;
    }
}
