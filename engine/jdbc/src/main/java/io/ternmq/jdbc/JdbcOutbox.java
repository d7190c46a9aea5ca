package io.ternmq.jdbc;

import io.ternmq.Admin;
import io.ternmq.Filter;
import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.TopicSettings;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.protocol.limit.ProblemLog;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An outbox in a database queue of its own. A send joins the transaction as an {@linkplain OutboxEnvelopes envelope} in one
 * topic, which an ordered group of the same name relays. Delayed messages wait here, so that a recall can join too.
 */
final class JdbcOutbox implements TransactionOutbox {

    private static final String HANDLE_PREFIX = "outbox ";
    private static final int CONCURRENCY = 6;
    private static final int BATCH_SIZE = GroupMember.RECEIVE_MAX;
    private static final Duration LEASE = Duration.ofSeconds(20);

    /** An older backlog is a problem even if this process sees no failure. */
    private static final Duration BACKLOG_AGE_MAX = Duration.ofMinutes(1);

    private final JdbcEngine engine;
    private final TernMQ database;
    private final String name;
    private final long onceWindowMs;
    private final OutboxForwarder forwarder;
    private final ProblemList problems;

    /** Starts to relay. Closing the outbox closes the engine. */
    JdbcOutbox(JdbcEngine engine, String name, JdbcSettings settings, Producer target) {
        this.engine = engine;
        this.database = EngineMQ.of(engine, OpenOptions.NONE);
        this.name = name;
        this.onceWindowMs = settings.retention().toMillis();
        this.problems = new ProblemList(engine.clock()::millis, new ProblemLog());
        this.forwarder = new OutboxForwarder(target);
        keep(name, settings.partitions(), "consumed");
        keep(database.admin().deadLetterTopic(name), 1, "forever");
        database.consumer(name)
                .onBatch(name, Filter.all(), BATCH_SIZE, forwarder)
                .ordered()
                .concurrency(CONCURRENCY)
                .invisible(LEASE)
                .retry(OutboxForwarder.RETRY)
                .start();
    }

    private void keep(String topic, int partitions, String retention) {
        Admin admin = database.admin();
        Awaiting.get(engine.writable(NameEscaping.escape(topic)));
        admin.putTopic(
                topic,
                admin.topicSettings(topic).map(TopicSettings::partitions).orElse(partitions),
                Map.of("retention.time", retention));
    }

    @Override
    public SendReceipt send(OutgoingMessage message, Object resource) {
        SendReceipt stored = database.joining(resource).send(OutboxEnvelopes.wrap(name, message));
        return new SendReceipt(
                message.id(),
                new Partition(message.message().topic(), "", -1),
                -1,
                stored.recallHandle().map(handle -> HANDLE_PREFIX + handle));
    }

    @Override
    public Optional<String> recallHandle(String id, Instant deliverAt) {
        return engine.recallHandle(NameEscaping.escape(name), id, deliverAt).map(handle -> HANDLE_PREFIX + handle);
    }

    @Override
    public boolean hasIssued(String handle) {
        return handle.startsWith(HANDLE_PREFIX);
    }

    @Override
    public RecallResult recall(String topic, String handle, @Nullable Object resource) {
        Producer producer = resource == null ? database : database.joining(resource);
        if (hasIssued(handle)) {
            return producer.recall(name, handle.substring(HANDLE_PREFIX.length()));
        }
        producer.send(OutboxEnvelopes.wrapRecall(name, topic, handle));
        return RecallResult.UNKNOWN;
    }

    @Override
    public boolean once(String group, StoredMessage message, Object resource) {
        String id = String.join(
                " ",
                name,
                NameEscaping.escapeGroup(group),
                message.asStored().partition().topic(),
                message.id());
        return engine.once(SentId.of(0, id, onceWindowMs), resource);
    }

    @Override
    public Lag lag() {
        return database.admin().lag(name, name);
    }

    @Override
    public List<HealthProblem> problems() {
        List<HealthProblem> found = new ArrayList<>();
        try {
            Lag lag = lag();
            Optional<String> outage = forwarder.outage();
            if (lag.messages() > 0 && (outage.isPresent() || lag.age().compareTo(BACKLOG_AGE_MAX) > 0)) {
                found.add(ProblemKind.OUTBOX_BACKLOG.at(
                        name,
                        "outbox: " + lag.messages() + " messages wait, the oldest for "
                                + lag.age().toSeconds() + " s"
                                + outage.map(cause -> ": " + cause).orElse("")));
            }
            long rejected = database.admin().deadLetters(name).unresolved();
            if (rejected > 0) {
                found.add(ProblemKind.OUTBOX_REJECTED.at(
                        name,
                        "outbox: " + rejected + " rejected messages are dead letters of the group '" + name
                                + "' in its database"));
            }
        } catch (TernMQException e) {
            found.add(ProblemKind.OUTBOX_UNAVAILABLE.at(name, "outbox: " + e.getMessage()));
        }
        problems.report("outbox", found);
        return problems.current();
    }

    @Override
    public void close() {
        database.close();
    }
}
