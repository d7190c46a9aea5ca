package io.ternmq.embedded;

import io.ternmq.Lag;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.Owed;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.node.admin.AdminCaller;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports health and lag without waiting for the shard. Thread-safe. */
record EmbeddedStatus(EmbeddedShardAccess access, EmbeddedNode node) {

    Health health() {
        if (access.isClosed()) {
            return HealthRules.unavailable("closed", access.shard().timeMs());
        }
        Health health = node.admin().as(AdminCaller.OWNER).monitor().health();
        if (health.problems().stream().anyMatch(ProblemKind.TASK_FAILED::matches)) {
            // Without a console, nothing else repeats a sample that has failed.
            var _ = node.admin()
                    .submit(AdminCaller.OWNER, admin -> admin.monitor().problems());
        }
        return health;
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
        List<String> topics = service.groups().exists(group) ? List.of(topic) : List.of();
        Owed owed = service.consumption().of(group, topics).stream()
                .map(partition -> service.consumption().owed(group, partition))
                .reduce(Owed.nothing(group, topic), Owed::merge);
        return new Lag(owed.lag(), Duration.ofMillis(owed.ageMs()));
    }
}
