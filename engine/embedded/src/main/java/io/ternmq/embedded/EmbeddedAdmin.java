package io.ternmq.embedded;

import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.TopicDescription;
import io.ternmq.broker.ShardFigures;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.manage.Consumption;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.Management;
import io.ternmq.broker.manage.Resets;
import io.ternmq.broker.manage.Topics.Change;
import io.ternmq.broker.manage.Topics.Mode;
import io.ternmq.broker.request.Client;
import io.ternmq.engine.EngineAdmin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The admin operations of the embedded engine. Thread-safe. */
final class EmbeddedAdmin implements EngineAdmin, AutoCloseable {
    private final ShardAccess access;
    private final BooleanSupplier isDiskFull;
    private final Broker broker;
    private final Client application;
    private final Topics topics;
    private final EmbeddedSchedules schedules;
    private @Nullable Management management;
    private boolean closed;

    EmbeddedAdmin(
            ShardAccess access,
            Broker broker,
            Client application,
            Topics topics,
            BooleanSupplier isDiskFull,
            EmbeddedSchedules schedules) {
        this.schedules = schedules;
        this.access = access;
        this.isDiskFull = isDiskFull;
        this.broker = broker;
        this.application = application;
        this.topics = topics;
    }

    /** Created lazily, since most applications make no admin requests. */
    private synchronized Management management() {
        if (management == null) {
            management = new Management(broker, Sends.TERMS, Topics.BROKER);
            if (closed) {
                management.close();
            }
        }
        return management;
    }

    private <T> CompletableFuture<T> ask(Function<Desk, T> request) {
        Asked<T> asked = new Asked<>();
        management().ask(application, request, asked);
        return asked;
    }

    @Override
    public CompletableFuture<List<Map<String, String>>> schedules(
            String action, String name, Map<String, String> fields) {
        return schedules.ask(action, name, fields);
    }

    @Override
    public CompletableFuture<List<String>> topics() {
        return ask(desk ->
                desk.topics().ofApplications().stream().map(TopicConfig::name).toList());
    }

    @Override
    public CompletableFuture<Optional<TopicDescription>> topic(String name) {
        Topic topic = topics.find(name);
        return topic == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : ask(desk -> Optional.of(new TopicDescription(
                        name,
                        Topics.partitions(topic, topic.queueCount()),
                        desk.topics().get(name).messages(),
                        desk.timedMessages().counts().getOrDefault(name, 0L))));
    }

    @Override
    public CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes) {
        Change change = new Change(partitions, null, null, null, null, attributes);
        return ask(desk -> desk.topics().put(name, change, Mode.PUT)).thenAccept(made -> {});
    }

    @Override
    public CompletableFuture<Boolean> deleteTopic(String name) {
        return ask(desk -> desk.topics().remove(name));
    }

    @Override
    public CompletableFuture<List<String>> groups() {
        return ask(
                desk -> desk.groups().configs().stream().map(GroupConfig::name).toList());
    }

    @Override
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return ask(desk -> desk.groups().remove(name, true));
    }

    /** Uses the same wording as the server's health endpoint. */
    @Override
    public CompletableFuture<Health> health() {
        ShardFigures figures = access.shard().figures();
        if (access.isClosed() || figures.stoppedReason() != null) {
            return CompletableFuture.completedFuture(Health.down(
                    access.isClosed()
                            ? "closed"
                            : "stopped: " + figures.stoppedReason() + "; reopen the queue to recover"));
        }
        List<String> reasons = new ArrayList<>();
        String readOnly = access.shard().readOnlyReason();
        if (readOnly != null) {
            reasons.add("read-only: " + readOnly + "; open it with accept-damage=true to allow writes again");
        }
        if (isDiskFull.getAsBoolean()) {
            reasons.add("disk full: sends are rejected until space is freed");
        }
        if (figures.damageCount() > 0) {
            reasons.add("corruption: " + figures.damageCount()
                    + " ranges of the log are unreadable; see the application log for their positions");
        }
        return CompletableFuture.completedFuture(Health.degradedBy(reasons));
    }

    @Override
    public CompletableFuture<Void> reset(String group, String topic, Instant time) {
        Resets.Target target = new Resets.Target(topic, null, null, time, null);
        return topics.madeGroup(group)
                .thenCompose(made -> ask(desk -> desk.resets().resetReaders(group, target, true)))
                .thenAccept(done -> {});
    }

    /** Returns a group's lag in a topic; zero if either does not exist. */
    CompletableFuture<Lag> lag(String group, String topic) {
        return ask(desk -> {
            Lag sum = Lag.NONE;
            if (desk.groups().exists(group)) {
                for (Consumption.Standing partition : desk.consumption().of(group, List.of(topic))) {
                    Duration age = Duration.ofMillis(desk.consumption().waitingMs(partition));
                    sum = sum.plus(new Lag(partition.lag(), age));
                }
            }
            return sum;
        });
    }

    @Override
    public void close() {
        Management open;
        synchronized (this) {
            closed = true;
            open = management;
        }
        if (open != null) {
            open.close();
        }
    }
}
