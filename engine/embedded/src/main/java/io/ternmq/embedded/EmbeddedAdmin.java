package io.ternmq.embedded;

import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.TopicDescription;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.admin.TopicAdmin.Change;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.request.Client;
import io.ternmq.engine.EngineAdmin;
import io.ternmq.schedule.ScheduleRequests;
import io.ternmq.schedule.ScheduleService;
import io.ternmq.shard.ShardStats;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The admin operations of the embedded engine. Thread-safe. */
final class EmbeddedAdmin implements EngineAdmin {
    private final EmbeddedShardAccess access;
    private final BooleanSupplier isDiskFull;
    private final Client application;
    private final EmbeddedTopics embeddedTopics;
    private final EmbeddedNode node;

    EmbeddedAdmin(
            EmbeddedShardAccess access,
            Client application,
            EmbeddedTopics embeddedTopics,
            BooleanSupplier isDiskFull,
            EmbeddedNode node) {
        this.node = node;
        this.access = access;
        this.isDiskFull = isDiskFull;
        this.application = application;
        this.embeddedTopics = embeddedTopics;
    }

    private <T> CompletableFuture<T> execute(Function<AdminService, T> request) {
        return AsyncCalls.of(() -> {
            CommandFuture<T> result = new CommandFuture<>();
            node.service(AdminExecutor.class).submit(application, request, result);
            return result;
        });
    }

    @Override
    public CompletableFuture<List<Map<String, String>>> schedules(
            String action, String name, Map<String, String> fields) {
        try {
            return CompletableFuture.completedFuture(
                    ScheduleRequests.execute(node.service(ScheduleService.class), action, name, fields));
        } catch (AdminException rejection) {
            ErrorCode code =
                    ErrorCode.valueOf(rejection.code().toUpperCase(Locale.ROOT).replace('-', '_'));
            return CompletableFuture.failedFuture(ApiExceptions.of(code, rejection.detail()));
        }
    }

    @Override
    public CompletableFuture<List<String>> topics() {
        return execute(adminService -> adminService.topics().ofApplications().stream()
                .map(TopicConfig::name)
                .toList());
    }

    @Override
    public CompletableFuture<Optional<TopicDescription>> topic(String name) {
        Topic topic = embeddedTopics.find(name);
        return topic == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : execute(adminService -> Optional.of(new TopicDescription(
                        name,
                        EmbeddedTopics.partitions(topic, topic.queueCount()),
                        adminService.topics().get(name).messages(),
                        adminService.timers().counts().getOrDefault(name, 0L))));
    }

    @Override
    public CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes) {
        Change change = new Change(partitions, null, null, null, null, attributes);
        return execute(adminService -> adminService.topics().put(name, change)).thenAccept(created -> {});
    }

    @Override
    public CompletableFuture<Boolean> deleteTopic(String name) {
        return execute(adminService -> adminService.topics().remove(name));
    }

    @Override
    public CompletableFuture<List<String>> groups() {
        return execute(adminService ->
                adminService.groups().configs().stream().map(GroupConfig::name).toList());
    }

    @Override
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return execute(adminService -> adminService.groups().remove(name, true));
    }

    /** Uses the same wording as the server's health endpoint. */
    @Override
    public CompletableFuture<Health> health() {
        ShardStats stats = access.shard().stats();
        if (access.isClosed() || stats.stoppedReason() != null) {
            return CompletableFuture.completedFuture(Health.down(
                    access.isClosed()
                            ? "closed"
                            : "stopped: " + stats.stoppedReason() + "; reopen the queue to recover"));
        }
        List<String> reasons = new ArrayList<>();
        String readOnly = access.shard().readOnlyReason();
        if (readOnly != null) {
            reasons.add("read-only: " + readOnly + "; open it with accept-damage=true to allow writes again");
        }
        if (isDiskFull.getAsBoolean()) {
            reasons.add("disk full: sends are rejected until space is freed");
        }
        if (stats.corruptionCount() > 0) {
            reasons.add("corruption: " + stats.corruptionCount()
                    + " ranges of the log are unreadable; see the application log for their positions");
        }
        return CompletableFuture.completedFuture(Health.degradedBy(reasons));
    }

    @Override
    public CompletableFuture<Void> reset(String group, String topic, Instant time) {
        OffsetAdmin.Target target = new OffsetAdmin.Target(topic, null, null, time, null);
        return embeddedTopics
                .getOrCreateGroup(group)
                .thenCompose(created ->
                        execute(adminService -> adminService.offsets().resetReaders(group, target, true)))
                .thenAccept(done -> {});
    }

    /** Returns a group's lag in a topic; zero if either does not exist. */
    CompletableFuture<Lag> lag(String group, String topic) {
        return execute(adminService -> {
            Lag sum = Lag.NONE;
            if (adminService.groups().exists(group)) {
                for (PartitionOffsets partition : adminService.consumption().of(group, List.of(topic))) {
                    Duration age = Duration.ofMillis(adminService.consumption().waitingMs(partition));
                    sum = sum.plus(new Lag(partition.lag(), age));
                }
            }
            return sum;
        });
    }
}
