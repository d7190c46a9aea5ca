package io.ternmq.jdbc;

import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.UnsupportedException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.EngineAdmin;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.HalfMessage;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ReadAnswer;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.Wakeups;
import io.ternmq.jdbc.consume.Consuming;
import io.ternmq.jdbc.message.Drafts;
import io.ternmq.jdbc.message.Origin;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.read.LogTail;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.send.Mover;
import io.ternmq.jdbc.send.PreparedMessages;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.BackgroundFailures;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.DedicatedConnection;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Placed;
import io.ternmq.jdbc.sql.PooledConnections;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topic;
import io.ternmq.jdbc.topic.Topics;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.message.Moments;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The engine that keeps a queue in a relational database. Thread-safe. */
final class JdbcEngine implements Engine {

    private static final Duration CHECKS_EVERY = Duration.ofSeconds(1);
    private static final Duration RETENTION_EVERY = Duration.ofMinutes(1);

    private final OpenOptions options;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final DatabaseClock databaseClock;
    private final EngineTimer timer;
    private final @Nullable PooledConnections pool;
    private final CallbackThread callbacks = new CallbackThread("ternmq-callbacks");
    private final Wakeups wakeups = new Wakeups();
    private final Session appending;
    private final Session reading;
    private final Session noting;

    /** For slow work and for application callbacks. */
    private final Session aside;

    private final Session recalling;
    private final Topics topics;
    private final LogReader log;
    private final LogTail tail;
    private final Appender appender;
    private final WaitingMessages waiting;
    private final Mover mover;
    private final PreparedMessages prepared;
    private final Reads reads;
    private final Requests requests;
    private final Consuming consuming;
    private final GroupLag lag;
    private final EngineAdmin admin;
    private final OnceRows once;
    private final Recalls recalls;
    private final DatabaseTools.Parts tools;
    private final AtomicBoolean closed = new AtomicBoolean();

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
        BackgroundFailures failures = new BackgroundFailures(nanoTime);
        this.timer = new EngineTimer(failures);
        PooledConnections shared = database.isPooled() ? new PooledConnections(database.source(), nanoTime) : null;
        this.pool = shared;
        Function<String, Session> session = name -> new Session(
                name,
                shared != null ? shared : new DedicatedConnection(database.source(), nanoTime),
                dialect,
                failures,
                nanoTime);
        this.appending = session.apply("ternmq-append");
        this.reading = session.apply("ternmq-read");
        this.noting = session.apply("ternmq-note");
        this.aside = session.apply("ternmq-aside");
        this.recalling = session.apply("ternmq-recall");
        this.topics = new Topics(noting, dialect, settings.partitions());
        this.log = new LogReader(dialect);
        this.tail = new LogTail(reading, log, topics, this::schedule, nanoTime, settings.poll());
        this.appender = new Appender(appending, dialect, topics, log, wakeups, parts -> tail.wake(), nanoTime);
        this.waiting = new WaitingMessages(appending, dialect);
        this.mover = new Mover(
                appending, dialect, databaseClock, parts -> tail.wake(), this::schedule, nanoTime, settings.poll());
        this.prepared = new PreparedMessages(waiting, mover, databaseClock, dialect);
        this.reads = new Reads(reading, log, tail, topics, this::schedule);
        this.requests = new Requests(topics, reading, log, tail, appender, this::schedule, process.hashCode());
        this.consuming = new Consuming(
                new Consuming.Parts(
                        reading,
                        noting,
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
                settings.beat());
        this.lag = new GroupLag(noting, topics, log, consuming, databaseClock);
        this.admin = new JdbcAdmin(
                noting, dialect, topics, log, consuming, new DatabaseHealth(appending, noting, dialect, failures));
        this.once = new OnceRows(dialect);
        DelayedMessages delayed = new DelayedMessages(noting, dialect, databaseClock);
        this.recalls = new Recalls(recalling, dialect, delayed, log, topics, this::schedule);
        mover.start();
        this.tools = new DatabaseTools.Parts(noting, dialect, topics, consuming, waiting, delayed);
        if (settings.deletes()) {
            Retention retention =
                    new Retention(dialect, process, settings.retention(), settings.truncates(dialect), nanoTime);
            every(
                    RETENTION_EVERY,
                    () -> aside.execute(() -> {
                        retention.keep(noting, aside);
                        aside.disconnect();
                    }));
        }
        if (options.transactions().isPresent()) {
            String group = options.transactions().get().producerGroup();
            every(CHECKS_EVERY, () -> prepared.ask(noting, aside, group, message -> EngineMQ.check(message, options)));
        }
    }

    DatabaseTools.Parts parts() {
        return tools;
    }

    private void every(Duration pause, Runnable task) {
        schedule(pause, () -> {
            if (!closed.get()) {
                every(pause, task); // first, so that a task that throws runs again
                task.run();
            }
        });
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        return timer.schedule(delay, task);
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
                .thenApply(found -> found.map(Topic::partitions).orElseGet(List::of));
    }

    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return promised(() -> {
            long delayMs = delayMs(message.message());
            NewMessage row = Drafts.of(message, clock.millis());
            return delayMs > 0
                    ? sendLater(partition, row, delayMs)
                    : appender.append(partition, List.of(row)).thenApply(placed -> receipt(row, partition, placed, 0));
        });
    }

    private CompletableFuture<SendReceipt> sendLater(Partition partition, NewMessage row, long delayMs) {
        Part part = topics.part(partition);
        long dueMs = databaseClock.nowMs() + delayMs;
        return waiting.put(part.id(), dueMs, Optional.empty(), row).thenApply(seq -> {
            mover.expect(dueMs);
            return new SendReceipt(
                    row.id(),
                    partition,
                    seq,
                    Optional.of(new RecallHandle(seq, 0, partition.id(), dueMs, row.id()).toString()));
        });
    }

    private static SendReceipt receipt(NewMessage row, Partition partition, Placed placed, int index) {
        return new SendReceipt(row.id(), partition, placed.first() + index, Optional.empty());
    }

    /** Returns 0 or less for immediate delivery. */
    private long delayMs(Message message) {
        long delayMs = message.delay()
                .map(Duration::toMillis)
                .or(() -> message.deliverAt().map(time -> Moments.ms(time) - clock.millis()))
                .orElse(0L);
        if (delayMs > Message.DELAY_MAX.toMillis()) {
            throw new InvalidRequestException(
                    "deliverAt: " + clock.instant().plusMillis(delayMs) + " (expected: at most ten years from now)");
        }
        return delayMs;
    }

    @Override
    public CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        return promised(() -> {
            List<NewMessage> rows = new ArrayList<>();
            messages.forEach(each -> rows.add(Drafts.of(each, clock.millis())));
            return appender.append(partition, rows).thenApply(placed -> {
                List<SendReceipt> receipts = new ArrayList<>();
                for (int i = 0; i < rows.size(); i++) {
                    receipts.add(receipt(rows.get(i), partition, placed, i));
                }
                return receipts;
            });
        });
    }

    /** Runs on the caller's thread and connection. */
    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message, Object resource) {
        return promised(() -> {
            Part part = topics.part(partition);
            NewMessage row = Drafts.of(message, clock.millis());
            long delayMs = delayMs(message.message());
            SendReceipt receipt = Joined.with(resource, connection -> {
                if (delayMs <= 0) {
                    waiting.join(connection, part.id(), 0, row);
                    return new SendReceipt(row.id(), partition, -1, Optional.empty());
                }
                long dueMs = databaseClock.nowMs() + delayMs;
                WaitingMessages.JoinedRow stored = waiting.joinDelayed(connection, part.id(), dueMs, row);
                RecallHandle handle =
                        new RecallHandle(stored.seq(), stored.transaction(), partition.id(), dueMs, row.id());
                return new SendReceipt(row.id(), partition, -1, Optional.of(handle.toString()));
            });
            mover.expect();
            return CompletableFuture.completedFuture(receipt);
        });
    }

    @Override
    public boolean once(StoredMessage message, Object resource) {
        Origin origin = (Origin) message.origin();
        return Joined.with(resource, connection -> once.add(connection, origin));
    }

    @Override
    public void sendOneWay(Partition partition, OutgoingMessage message) {
        CompletableFuture<SendReceipt> unused = send(partition, message);
    }

    @Override
    public CompletableFuture<HalfMessage> prepare(Partition partition, OutgoingMessage message) {
        return promised(() -> prepared.prepare(
                topics.part(partition),
                options.transactions().orElseThrow().producerGroup(),
                Drafts.of(message, clock.millis())));
    }

    @Override
    public CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout) {
        return promised(() -> {
            if (message.message().isDelayed()) {
                throw new InvalidRequestException("message: delayed (expected: a request is sent at once)");
            }
            return requests.ready().thenCompose(place -> {
                NewMessage row = Drafts.of(
                        message,
                        clock.millis(),
                        Map.of(
                                PropertyNames.CORRELATION_ID,
                                message.id(),
                                PropertyNames.REPLY_TO_CLIENT,
                                Integer.toString(place),
                                PropertyNames.TTL,
                                Long.toString(timeout.toMillis())));
                CompletableFuture<StoredMessage> answer = requests.waitFor(message.id(), timeout);
                CompletableFuture<Placed> unused = appender.append(partition, List.of(row))
                        .whenComplete((placed, failure) -> {
                            if (failure != null) {
                                requests.fail(message.id(), failure);
                            }
                        });
                return answer;
            });
        });
    }

    @Override
    public CompletableFuture<Void> reply(StoredMessage request, byte[] body) {
        return promised(() -> requests.reply(request, body, clock.millis()));
    }

    @Override
    public RequestState requestState(StoredMessage message) {
        return Requests.state(message, clock.instant());
    }

    @Override
    public CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        return promised(() -> requests.replyFailure(request, reason, clock.millis()));
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        long dueMs = databaseClock.nowMs() + Moments.ms(deliverAt) - clock.millis();
        return Optional.of(RecallHandle.reserved(dueMs, id).toString());
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        return promised(() -> recalls.recall(topic, handle));
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle, Object resource) {
        return promised(() -> Joined.with(resource, connection -> recalls.recall(connection, topic, handle)));
    }

    @Override
    public CompletableFuture<GroupMember> join(MemberTerms terms, Runnable events) {
        return promised(() -> {
            if (closed.get()) {
                throw new ClosedException("cannot join '" + terms.group() + "': the queue is closed");
            }
            if (terms.lane().isPresent()) {
                throw new UnsupportedException("lane '" + terms.lane().get()
                        + "': a queue in a database has no lanes yet (expected: a consumer without a lane)");
            }
            return consuming.join(this, terms, events);
        });
    }

    @Override
    public CompletableFuture<ReadAnswer> read(ReadRequest request) {
        return promised(() -> reads.read(request, topics.rememberedGroup(request.group())));
    }

    @Override
    public CompletableFuture<OffsetRange> range(Partition partition) {
        return reading.ask("reading the offset range of " + partition, connection -> {
            topics.refresh(connection, partition.topic());
            return log.range(connection, topics.part(partition));
        });
    }

    @Override
    public CompletableFuture<Long> offsetAt(Partition partition, Instant time) {
        return reading.ask("finding an offset by time in " + partition, connection -> {
            topics.refresh(connection, partition.topic());
            return log.positionAt(connection, topics.part(partition), Moments.ms(time));
        });
    }

    @Override
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return consuming.committed(group, partition);
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return consuming.commit(group, offsets);
    }

    @Override
    public CompletableFuture<Lag> lag(String group, String topic) {
        return lag.of(group, topic);
    }

    @Override
    public EngineAdmin admin() {
        return admin;
    }

    /** Converts a synchronous exception into a failed future. */
    private static <T> CompletableFuture<T> promised(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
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
            try (requests;
                    reads) {
                consuming.close();
                appender.close();
            } finally {
                Session.closeInTurn(reading, aside, recalling, noting, appending);
            }
        }
    }
}
