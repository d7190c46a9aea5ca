package io.ternmq.jdbc;

import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.admin.problem.Limits;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.RawSendResult;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.Wakeups;
import io.ternmq.jdbc.admin.AdminParts;
import io.ternmq.jdbc.admin.DatabaseAdmin;
import io.ternmq.jdbc.consume.DetachedLeases;
import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.message.RowOrigin;
import io.ternmq.jdbc.outbox.OutboxParts;
import io.ternmq.jdbc.read.LogPoller;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.read.NotifyChannel;
import io.ternmq.jdbc.read.NotifyListener;
import io.ternmq.jdbc.read.NotifySender;
import io.ternmq.jdbc.retention.RetentionLease;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.retention.RetentionStatus;
import io.ternmq.jdbc.retention.TopicExpiry;
import io.ternmq.jdbc.schedule.DatabaseSchedules;
import io.ternmq.jdbc.schema.SendRoutine;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.send.DeduplicatedSends;
import io.ternmq.jdbc.send.DelayedMessages;
import io.ternmq.jdbc.send.DueMover;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.jdbc.send.JobRows;
import io.ternmq.jdbc.send.JobSends;
import io.ternmq.jdbc.send.KeyBarrier;
import io.ternmq.jdbc.send.MovedBacklog;
import io.ternmq.jdbc.send.PreparedMessages;
import io.ternmq.jdbc.send.SentRows;
import io.ternmq.jdbc.send.WaitingKeys;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.BackgroundFailures;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.DedicatedConnection;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.PooledConnections;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.state.ProcessIds;
import io.ternmq.jdbc.state.SharedState;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.limit.ProblemLog;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.EngineTimer;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.EpochMillis;
import io.ternmq.spi.OpenOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The engine that keeps a queue in a relational database. Thread-safe. */
public final class JdbcEngine implements Engine {

    private static final Duration CHECKS_EVERY = Duration.ofSeconds(1);
    private static final Duration INSPECTION_EVERY = Duration.ofMinutes(1);
    /** How long a send waits for earlier messages of its key. It is less than a send's default timeout. */
    private static final Duration KEY_WAIT_MAX = Duration.ofSeconds(2);

    private static final Duration RETENTION_EVERY = Duration.ofMinutes(1);

    private final OpenOptions options;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final DatabaseClock databaseClock;
    private final BackgroundFailures failures;
    private final EngineTimer timer = new EngineTimer(DaemonThreads.named("ternmq-timer"));
    private final @Nullable PooledConnections pool;
    private final CallbackThread callbacks = new CallbackThread("ternmq-callbacks");
    private final Wakeups wakeups = new Wakeups();
    private final Session appending;
    private final Session reading;
    private final Session checkpointing;

    /** The session that runs slow work and application callbacks. */
    private final Session background;

    private final Session recalling;
    private final JdbcTopics topics;
    private final LogTableReader log;
    private final LogPoller tail;
    private final NotifyListener listener;
    private final Appender appender;
    private final PreparedMessages prepared;
    private final JdbcSends sends;
    private final OffsetReads offsetReads;
    private final JdbcRequestReply requests;
    private final JdbcConsumers consumers;
    private final GroupLag lag;
    private final OnceRows once;
    private final TransactionBinding transactions;
    private final SharedState state;
    private final DatabaseSchedules schedules;
    private final JdbcRecalls recalls;
    private final ProblemList problems;
    private final Limits limits;
    private final DatabaseHealth health;
    private final RetentionStatus retentionStatus;
    private final AdminParts adminParts;
    private final OutboxParts outboxParts;
    private @Nullable DatabaseAdmin serverAdmin;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile CompletableFuture<Void> tableCheck = CompletableFuture.completedFuture(null);

    /** @param process a unique id of this process; never reused */
    JdbcEngine(
            Database database,
            String process,
            JdbcSettings settings,
            OpenOptions options,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.options = options;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.databaseClock = new DatabaseClock(nanoTime, database.timeMs());
        Dialect dialect = database.dialect();
        this.failures = new BackgroundFailures(nanoTime);

        PooledConnections shared = database.isPooled() ? new PooledConnections(database.source(), nanoTime) : null;
        this.pool = shared;
        this.limits = new Limits(clock::millis);
        Function<String, Session> session = name -> new Session(
                name,
                shared != null ? shared : new DedicatedConnection(database.source(), nanoTime),
                dialect,
                failures,
                nanoTime,
                limits);
        this.appending = session.apply("ternmq-append");
        this.reading = session.apply("ternmq-read");
        this.checkpointing = session.apply("ternmq-checkpoint");
        this.background = session.apply("ternmq-background");
        this.recalling = session.apply("ternmq-recall");
        this.topics = new JdbcTopics(checkpointing, dialect, settings.partitions(), nanoTime);
        checkTables();
        this.log = new LogTableReader(dialect);
        this.tail = new LogPoller(reading, log, topics, this::schedule, nanoTime, settings.poll());
        var channel = NotifyChannel.of(database.schema().name() + "." + settings.prefix(), process);
        Consumer<Collection<Integer>> onStored = tail::onStored;
        if (!dialect.isMySql()) {
            onStored = onStored.andThen(new NotifySender(checkpointing, dialect, channel, nanoTime)::onStored);
        }
        this.listener = new NotifyListener(database.source(), database.isPooled(), channel, tail, nanoTime);
        this.appender = new Appender(appending, dialect, topics, log, wakeups, onStored, databaseClock, nanoTime);
        // for everything that also runs on the application's connections, which may be set to a tenant's schema
        Dialect qualified = dialect.qualifiedBy(database.schema().name());
        this.transactions = new TransactionBinding(new DatabaseIdentity(reading, dialect, database.url()));
        WaitingMessages waiting = new WaitingMessages(appending, qualified);
        DueMover mover = new DueMover(
                appending,
                dialect,
                databaseClock,
                onStored,
                settings.moves() ? this::schedule : (delay, poll) -> () -> {},
                nanoTime,
                settings.poll());
        DeduplicatedSends deduplicated =
                new DeduplicatedSends(appending, recalling, qualified, topics, waiting, onStored);
        this.prepared = new PreparedMessages(waiting, mover, databaseClock, dialect, topics, deduplicated);
        var jobs = new JobSends(recalling, new JobRows(qualified, waiting), mover, databaseClock, this::schedule);
        var retention = new RetentionRows(dialect, settings.retention());
        this.retentionStatus = new RetentionStatus(retention);
        startRetention(retention, process, settings);
        var backlog = new MovedBacklog(new WaitingKeys(dialect, MovedBacklog.CONDITION), mover);
        this.sends = new JdbcSends(
                topics,
                appender,
                waiting,
                deduplicated,
                jobs,
                mover,
                new KeyBarrier(appending, backlog, this::schedule, nanoTime, KEY_WAIT_MAX),
                transactions,
                retentionStatus,
                databaseClock,
                clock);
        this.offsetReads = new OffsetReads(
                settings.role() != JdbcSettings.Role.APPLICATION,
                reading,
                log,
                tail,
                topics,
                this::schedule,
                databaseClock);
        this.requests = new JdbcRequestReply(topics, reading, log, tail, appender, this::schedule, process.hashCode());
        this.consumers = new JdbcConsumers(
                new JdbcConsumers.Dependencies(
                        reading,
                        checkpointing,
                        dialect,
                        topics,
                        log,
                        tail,
                        appender,
                        waiting,
                        databaseClock,
                        clock,
                        this::schedule),
                process,
                settings.heartbeat());
        this.lag = new GroupLag(checkpointing, topics, log, consumers, databaseClock);
        this.problems = new ProblemList(clock::millis, new ProblemLog());
        problems.watch(() -> LimitRules.check(List.of(limits)));
        this.health = new DatabaseHealth(
                appending,
                checkpointing,
                dialect,
                topics,
                failures,
                database.setup(),
                List.of(consumers::problems, retentionStatus::problems, open -> ProcessIds.problems(open, dialect)),
                problems);
        problems.watch(database.setup()::problems);
        every(INSPECTION_EVERY, () -> {
            var _ = checkpointing.run(
                    "checking the database's setup", open -> database.setup().inspect(open, dialect));
        });
        this.once = new OnceRows(qualified);
        this.state = new SharedState(checkpointing, dialect, process);
        Session administering = session.apply("ternmq-admin");
        DelayedMessages delayed = new DelayedMessages(administering, dialect);
        this.recalls = new JdbcRecalls(recalling, qualified, delayed, log, topics, this::schedule);
        this.schedules = new DatabaseSchedules(
                checkpointing, dialect, state, topics, mover, databaseClock, settings.heartbeat());
        every(settings.heartbeat(), schedules::poll);
        every(CHECKS_EVERY, this::checkTables);
        mover.expect();
        this.adminParts = new AdminParts(
                this,
                administering,
                dialect,
                databaseClock,
                topics,
                new SendRoutine(dialect, settings.prefix(), settings.createsSchema()),
                consumers,
                appender,
                waiting,
                prepared,
                mover,
                delayed,
                schedules.service(),
                new TopicExpiry(retention, nanoTime),
                retentionStatus,
                health::check,
                problems);
        this.outboxParts = new OutboxParts(
                appending, checkpointing, reading, dialect, topics, consumers, state, failures, nanoTime);
        if (settings.role() != JdbcSettings.Role.TOOL) {
            var abandoned = new AbandonedGroupRows(dialect, checkpointing, settings.temporaryGroups());
            if (!settings.temporaryGroups().isEmpty()) {
                var _ = checkpointing.run(
                        "storing the settings of groups", abandoned::storeSettings); // each run repeats it
            }
            checkGroupsLater(abandoned);
        }
        if (database.canListen()) {
            listener.start();
        }
        if (options.transactions().isPresent()) {
            String group = options.transactions().get().producerGroup();
            every(
                    CHECKS_EVERY,
                    () -> prepared.check(
                            checkpointing, background, group, message -> EngineMQ.check(message, options)));
        }
    }

    /** Returns the same admin object each time, because that object tracks the running jobs. */
    @Override
    public synchronized DatabaseAdmin serverAdmin() {
        if (serverAdmin == null) {
            serverAdmin = serverAdmin(Awaiting.DEFAULT);
        }
        return serverAdmin;
    }

    /** Keeps the audit log within these limits, if the time is longer than the default. Blocks. */
    public void retainAudit(TopicRetention retention) {
        DatabaseAdmin.retainAudit(adminParts, Awaiting.DEFAULT, retention);
    }

    DatabaseAdmin serverAdmin(Duration timeout) {
        return new DatabaseAdmin(adminParts, timeout);
    }

    /** The first steps precede this process's first send, because that looks up its topic in the same session. */
    private void startRetention(RetentionRows stored, String process, JdbcSettings settings) {
        if (settings.role() != JdbcSettings.Role.TOOL) {
            var lease = new RetentionLease(
                    stored, process, settings.explicitRetention(), settings.role() == JdbcSettings.Role.APPLICATION);
            var retention = new JdbcRetention(stored, settings.truncates(stored.dialect()), nanoTime);
            var _ = checkpointing.run("storing the retention settings", lease::prepare); // each turn repeats it
            every(
                    RETENTION_EVERY,
                    () -> background.execute(() -> {
                        retention.enforce(lease, checkpointing, background);
                        background.disconnect();
                    }));
            every(settings.heartbeat(), () -> {
                if (retentionStatus.isAnyBlocked()) {
                    background.execute(() -> retention.recount(lease, background));
                }
            });
        }
        refreshRetentionStatus();
        every(RETENTION_EVERY, this::refreshRetentionStatus);
        every(settings.heartbeat(), () -> {
            if (retentionStatus.isAnyBlocked()) {
                refreshRetentionStatus();
            }
        });
    }

    /** Unlike {@link #every}, it never runs two checks in quick succession after a stall. */
    private void checkGroupsLater(AbandonedGroupRows abandoned) {
        schedule(abandoned.period(), () -> {
            if (!closed.get()) {
                background.execute(() -> {
                    try {
                        abandoned.run(consumers, this::serverAdmin);
                    } finally {
                        checkGroupsLater(abandoned);
                    }
                });
            }
        });
    }

    private void refreshRetentionStatus() {
        var _ = checkpointing.run("reading the overdue backlogs", retentionStatus::refresh);
    }

    /** Returns the queue's retention time, as it was stored within the last minute. */
    long retentionMs() {
        return retentionStatus.timeMs();
    }

    /** Rows that were sent in a transaction wait for this, if the tables were emptied. The heartbeat logs failures. */
    private void checkTables() {
        if (tableCheck.isDone()) {
            tableCheck = checkpointing.run("checking the tables", topics::restoreIfEmptied);
        }
    }

    OutboxParts outboxParts() {
        return outboxParts;
    }

    DatabaseSchedules schedules() {
        return schedules;
    }

    public SharedState state() {
        return state;
    }

    /**
     * Limits the heap for prefetched and unacknowledged messages. One group may use a quarter of the limit per topic.
     * Call before anything is consumed.
     */
    public void limitReadAhead(long bytesMax) {
        tail.limitReadAhead(bytesMax);
    }

    public DetachedLeases detachedLeases() {
        return consumers.detachedLeases();
    }

    private void every(Duration pause, Runnable task) {
        schedule(pause, () -> {
            if (!closed.get()) {
                every(pause, task); // schedule the next run first, so that the task runs again even if it throws
                task.run();
            }
        });
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public InstantSource queueClock() {
        return () -> Instant.ofEpochMilli(databaseClock.nowMsUnlessClose(clock.millis()));
    }

    @Override
    public boolean canJoin(Object resource) {
        return transactions.canJoin(resource);
    }

    @Override
    public boolean joinsTransactions() {
        return true;
    }

    @Override
    public void checkJoined(OutgoingMessage message) {
        adminParts.dialect().checkSize(List.of(sends.row(message, Map.of())));
    }

    @Override
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        return timer.schedule(delay, () -> failures.guard(task));
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public Wakeups wakeups() {
        return wakeups;
    }

    @Override
    public CompletableFuture<List<Partition>> writable(String topic) {
        return topics.writable(topic);
    }

    @Override
    public CompletableFuture<List<Partition>> readable(String topic) {
        return topics.find(topic)
                .thenApply(found -> found.map(JdbcTopic::partitions).orElseGet(List::of));
    }

    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return Futures.of(() -> sends.send(partition, message, Map.of()));
    }

    @Override
    public CompletableFuture<RawSendResult> sendAlone(Partition partition, OutgoingMessage message) {
        var isDuplicate = new AtomicBoolean();
        return Futures.of(() -> sends.send(partition, message, Map.of(), isDuplicate::set))
                .thenApply(receipt ->
                        new RawSendResult(receipt, "", receipt.partition().id(), isDuplicate.get()));
    }

    @Override
    public CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        return Futures.of(() -> sends.send(partition, messages));
    }

    /** Runs on the caller's thread and connection. */
    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message, Object resource) {
        return Futures.of(() -> CompletableFuture.completedFuture(sends.join(partition, message, resource)));
    }

    @Override
    public CompletableFuture<Optional<List<SendReceipt>>> sendAcross(
            List<Partition> partitions, List<OutgoingMessage> messages) {
        return Futures.of(() -> sends.sendAcross(partitions, messages));
    }

    @Override
    public boolean once(StoredMessage message, Object resource) {
        RowOrigin origin = RowOrigin.of(message);
        long storedMs = message.storedAt().toEpochMilli();
        // not on the caller's connection, whose snapshot may be older than the message
        Awaiting.get(reading.run(
                "validating message " + message.id(),
                connection ->
                        log.requireNotLost(connection, origin.part(), origin.pos(), foundMs -> foundMs == storedMs)));
        return recordOnce(resource, connection -> once.add(connection, origin));
    }

    /** Like {@link #once(StoredMessage, Object)}, for a message of another queue. */
    boolean once(SentId id, Object resource) {
        return recordOnce(resource, connection -> {
            try {
                return new SentRows(once.dialect()).addIfAbsent(connection, id);
            } catch (SQLException e) {
                throw SqlFailures.of("recording a message as processed", e);
            }
        });
    }

    private boolean recordOnce(Object resource, Predicate<Connection> insert) {
        transactions.requireSeenByMyBatis(resource);
        boolean isFirst = transactions.with(resource, connection -> {
            boolean isAdded = insert.test(connection);
            if (isAdded && !once.dialect().isMySql()) {
                transactions.rejectAbortedCommit(resource, connection);
            }
            return isAdded;
        });
        if (isFirst) {
            transactions.requireRollbackOnException();
        }
        return isFirst;
    }

    @Override
    public CompletableFuture<HalfMessageHandle> prepare(Partition partition, OutgoingMessage message) {
        return Futures.of(() -> prepared.prepare(
                sends.admit(partition, message.message()),
                options.transactions().orElseThrow().producerGroup(),
                message.id(),
                sends.row(message, Map.of()),
                sends.route(partition, message)));
    }

    @Override
    public CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout) {
        return Futures.of(() -> {
            if (message.message().isDelayed()) {
                throw new InvalidRequestException("message: delayed (expected: a request is sent at once)");
            }
            return requests.request(message, timeout, properties -> sends.send(partition, message, properties));
        });
    }

    @Override
    public CompletableFuture<Void> reply(StoredMessage request, byte[] body) {
        return Futures.of(() -> requests.reply(request, body, clock.millis()));
    }

    @Override
    public RequestState requestState(StoredMessage message) {
        return JdbcRequestReply.state(message, queueClock().instant());
    }

    @Override
    public CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        return Futures.of(() -> requests.replyFailure(request, reason, clock.millis()));
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        long dueMs = databaseClock.fromLocalMs(EpochMillis.ms(deliverAt), clock);
        return Optional.of(
                JdbcRecallHandle.reserved(dueMs, NewMessage.idColumn(id)).toString());
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        return Futures.of(() -> recalls.recall(topic, handle));
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle, Object resource) {
        return Futures.of(() -> transactions.with(resource, connection -> recalls.recall(connection, topic, handle)));
    }

    @Override
    public CompletableFuture<GroupMember> join(MemberOptions member, Runnable events) {
        return Futures.of(() -> {
            if (closed.get()) {
                throw new ClosedException("cannot join '" + member.group() + "': the queue is closed");
            }

            return consumers.join(this, member, events);
        });
    }

    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        return Futures.of(() -> offsetReads.read(request, topics.cachedGroupId(request.group())));
    }

    @Override
    public CompletableFuture<OffsetRange> range(Partition partition) {
        return reading.submit("reading the offset range of " + partition, connection -> {
            topics.refresh(connection, partition.topic());
            return log.range(connection, topics.part(partition));
        });
    }

    @Override
    public CompletableFuture<Long> offsetAt(Partition partition, Instant time) {
        return reading.submit("finding an offset by time in " + partition, connection -> {
            topics.refresh(connection, partition.topic());
            return log.positionAt(connection, topics.part(partition), EpochMillis.ms(time));
        });
    }

    @Override
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return consumers.committed(group, partition);
    }

    @Override
    public CompletableFuture<Boolean> startedBeforeTopic(String group, String topic, List<Partition> partitions) {
        return partitions.isEmpty()
                ? topics.getOrCreate(topic).thenApply(created -> true)
                : consumers.beforeLateStart(group, topic);
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return consumers.commit(group, offsets);
    }

    @Override
    public CompletableFuture<Lag> lag(String group, String topic) {
        return lag.of(group, topic);
    }

    /** Returns the engine's own limits, which are already in its {@link #problems}. */
    public Limits limits() {
        return limits;
    }

    /** Returns the list to which the engine, and a server that uses it, report what is wrong. */
    public ProblemList problems() {
        return problems;
    }

    @Override
    public CompletableFuture<Health> health() {
        return health.check();
    }

    /**
     * Returns the partition that a send would actually go to. In a priority topic, the message's priority may override
     * the selected partition.
     */
    public Partition target(Partition selected, Message message) {
        return sends.target(selected, message).partition();
    }

    /** Completes pending sends first; pending receives complete with no messages. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try (callbacks;
                timer;
                pool) {
            try (listener;
                    requests;
                    offsetReads) {
                checkTables();
                schedules.close();
                consumers.close();
                sends.barrier().close(Duration.ZERO);
                appender.close();
            } finally {
                Session.closeAll(adminParts.session(), reading, background, recalling, checkpointing, appending);
            }
        }
    }
}
