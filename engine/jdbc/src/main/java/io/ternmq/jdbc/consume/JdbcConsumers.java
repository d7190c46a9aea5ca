package io.ternmq.jdbc.consume;

import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.GroupRules;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberOptions;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.RowFilters;
import io.ternmq.jdbc.read.LogPoller;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.FailureRows;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.runtime.read.LatestStart;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The entry point for consumption: creates group members and reports group progress. Thread-safe. */
public final class JdbcConsumers implements AutoCloseable {

    private final Session session;
    private final Dialect dialect;
    private final ClaimRows claims;
    private final OfferRows offers;
    private final JdbcTopics jdbcTopics;
    private final PartitionAssignor assignor;
    private final FailureRouter failed;
    private final Processes processes;
    private final DetachedLeases detached;
    private final DatabaseClock clock;
    private final String process;
    private final AtomicInteger memberNumber = new AtomicInteger();

    /**
     * The engine's components.
     *
     * @param reading the session for reads and single-message lookups
     * @param checkpointing the session for checkpoints and heartbeats
     * @param appender stores dead letters
     * @param waiting stores messages that are sent back for retry
     */
    public record Dependencies(
            Session reading,
            Session checkpointing,
            Dialect dialect,
            JdbcTopics topics,
            LogTableReader log,
            LogPoller tail,
            Appender appender,
            WaitingMessages waiting,
            DatabaseClock clock,
            InstantSource localClock,
            Scheduler scheduler) {}

    /**
     * Starts the heartbeat.
     *
     * @param process a unique id of this process; never reused
     */
    public JdbcConsumers(Dependencies dependencies, String process, Duration heartbeat) {
        this.jdbcTopics = dependencies.topics();
        this.session = dependencies.checkpointing();
        this.dialect = dependencies.dialect();
        this.claims = new ClaimRows(dialect);
        this.offers = new OfferRows(dialect);
        this.process = process;
        this.clock = dependencies.clock();
        ConsumeTime time =
                new ConsumeTime(dependencies.clock(), dependencies.localClock(), dependencies.scheduler(), heartbeat);
        this.failed = new FailureRouter(
                jdbcTopics,
                dependencies.appender(),
                dependencies.waiting(),
                dependencies.clock(),
                new FailureRecorder(dependencies.reading(), new FailureRows(dialect), time));
        this.processes = new Processes(dialect, dependencies.clock(), process, time.lease());
        this.assignor = new PartitionAssignor(
                dialect,
                heartbeat,
                checkpointRequest -> new GroupTopic.Context(
                        jdbcTopics,
                        dependencies.tail(),
                        dependencies.reading(),
                        dependencies.log(),
                        new LateAcks(dialect),
                        new LateAckQueue(dependencies.reading()),
                        dependencies.waiting(),
                        session,
                        processes,
                        offers,
                        time,
                        checkpointRequest));
        this.detached = new DetachedLeases(dependencies, assignor, failed);
        this.assignor.start();
    }

    public DetachedLeases detachedLeases() {
        return detached;
    }

    /**
     * Joins a group.
     *
     * @param engine provides the end offsets for a group that starts at the latest message
     * @param events notified when members join or leave
     */
    public CompletableFuture<GroupMember> join(Engine engine, MemberOptions options, Runnable events) {
        Map<String, Predicate<MessageRow>> wanted = new HashMap<>();
        options.topics()
                .forEach((topic, filter) ->
                        wanted.put(topic, RowFilters.by(filter).and(row -> row.isFor(options.group()))));
        String name = process + '-' + memberNumber.incrementAndGet();
        List<CompletableFuture<?>> creations = new ArrayList<>();
        if (options.mode() == MemberOptions.Mode.LEASED) {
            options.topics().keySet().forEach(topic -> creations.add(jdbcTopics.getOrCreate(topic)));
        }
        return jdbcTopics
                .getOrCreateGroup(options.group())
                .thenCompose(group -> Futures.all(creations)
                        .thenCompose(created -> subscribe(group, options))
                        .thenCompose(subscribed -> LatestStart.skipExisting(engine, options, Duration.ZERO))
                        .thenCompose(begun ->
                                assignor.join(group, Processes.Registration.of(options, name, clock.nowMs()), events))
                        .thenApply(assigned -> new JdbcMember(
                                name, group, options, assignor, failed, assigned, wanted, engine.queueClock())));
    }

    /** Other members store their offsets as they start, and broadcast members hold nothing. */
    private CompletableFuture<Void> subscribe(Group group, MemberOptions options) {
        if (options.mode() != MemberOptions.Mode.PARTITIONED || options.start() != StartAt.EARLIEST) {
            return CompletableFuture.allOf();
        }
        return session.run("subscribing group '" + group.name() + "'", connection -> {
            for (String topic : options.topics().keySet()) {
                new SubscriptionRows(dialect).add(connection, group.id(), topic);
            }
        });
    }

    /**
     * Call before a group without offsets in the topic starts anywhere but at the earliest message.
     *
     * @return whether the group is declared for the topic, and so has started at the earliest message instead
     */
    public CompletableFuture<Boolean> beforeLateStart(String group, String topic) {
        return session.submit("starting a group in '" + topic + "'", connection -> {
            var subscriptions = new SubscriptionRows(dialect);
            subscriptions.settle(connection);
            if (subscriptions
                    .declared(connection)
                    .getOrDefault(jdbcTopics.cachedGroupId(group), List.of())
                    .contains(topic)) {
                return true;
            }
            Optional<JdbcTopic> found = jdbcTopics.refresh(connection, topic);
            if (found.isPresent()) {
                new LateStartRows(dialect).add(connection, found.get());
            }
            return false;
        });
    }

    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return progress(group, row -> OptionalLong.of(row.getLong(3)))
                .thenApply(offsets -> offsets.getOrDefault(partition, OptionalLong.empty()));
    }

    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return set(group, offsets, false);
    }

    /** Sets a group's offset within the connection's transaction. For a group without members. */
    public void commit(Connection connection, int group, int part, long offset) throws SQLException {
        claims.set(connection, group, part, offset);
    }

    /** Stores a dead letter of a message that no member has received. */
    public CompletableFuture<DeadLetterCopy> deadLetter(
            MessageRow row, JdbcPartition part, String group, String reason) {
        return jdbcTopics
                .getOrCreateGroup(group)
                .thenCompose(found -> failed.deadLetter(row.message(part, 1, found.id()), found, reason));
    }

    /** Completes once the progress of this process's consumers is stored. */
    public CompletableFuture<Boolean> checkpoint() {
        return assignor.checkpointAll();
    }

    /** Acknowledges a message for a group. The message must be unacknowledged, or the next to be delivered. */
    public CompletableFuture<Boolean> skip(Group group, JdbcPartition part, long offset) {
        return checkpoint()
                .thenCompose(stored -> session.run(
                        "skipping a message",
                        connection ->
                                StoredProgress.skip(connection, dialect, group.id(), part.id(), part.begin(), offset)))
                .thenCompose(skipped -> assignor.heartbeat());
    }

    /**
     * Returns a group's position, including out-of-order acknowledgements, for each partition that it has consumed.
     */
    public CompletableFuture<Map<Partition, GroupPosition>> positions(String group) {
        return progress(
                group,
                row -> StoredProgress.of(row.getLong(3), row.getString(4)).position());
    }

    private <T> CompletableFuture<Map<Partition, T>> progress(String group, Statements.RowReader<T> reader) {
        return checkpoint()
                .thenCompose(stored -> jdbcTopics.findGroup(group))
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(Map.of())
                        : session.submit(
                                "reading the progress of '" + group + "'",
                                connection ->
                                        claims.progress(connection, found.get().id(), reader)));
    }

    public CompletableFuture<List<LiveMember>> subscriptions() {
        return session.submit("listing the members of all groups", connection -> {
            processes.refresh(connection);
            return processes.subscriptions();
        });
    }

    /** Returns the groups that have a member in any live process. Call on the thread that holds the connection. */
    public Set<String> liveGroups(Connection connection) throws SQLException {
        return processes.groups(connection);
    }

    /**
     * Returns a number that each heartbeat changes, for every other process with a member of the group, or for all if that is null. Call on the
     * thread that holds the connection.
     */
    public Map<String, Long> otherHeartbeats(Connection connection, @Nullable String group) throws SQLException {
        return processes.otherHeartbeats(connection, group);
    }

    /**
     * Describes the groups that have idle processes because a topic has too few partitions, and those that wait for
     * permits in this process. Call on the thread that holds the connection.
     */
    public List<HealthProblem> problems(Connection connection) throws SQLException {
        List<HealthProblem> problems = new ArrayList<>(processes.surplus(connection));
        problems.addAll(GroupRules.permitsStalled(assignor.permitStalls()));
        return problems;
    }

    /** Resets a group's offsets and clears deduplication, so that messages are processed again. */
    public CompletableFuture<Void> reset(String group, Map<Partition, Long> offsets) {
        return set(group, offsets, true);
    }

    private CompletableFuture<Void> set(String name, Map<Partition, Long> offsets, boolean isReset) {
        return jdbcTopics
                .getOrCreateGroup(name)
                .thenCompose(group -> session.submitChange("committing the offsets of '" + name + "'", connection -> {
                    for (Map.Entry<Partition, Long> each : offsets.entrySet()) {
                        JdbcPartition stored = jdbcTopics.part(each.getKey());
                        int part = stored.id();
                        claims.set(connection, group.id(), part, each.getValue());
                        if (each.getValue() <= stored.begin()) {
                            new LateStartRows(dialect).remove(connection, part);
                        }
                        if (isReset) {
                            claims.clearLateAcks(connection, group.id(), part);
                            claims.clearDeduplication(connection, group.id(), part, each.getValue());
                            offers.clear(connection, group.id(), part);
                        }
                    }
                    assignor.onOffsetsSet(connection, group);
                    return true;
                }))
                .thenAccept(committed -> {});
    }

    /** Releases all partitions and deregisters this process. */
    @Override
    public void close() {
        assignor.close();
    }
}
