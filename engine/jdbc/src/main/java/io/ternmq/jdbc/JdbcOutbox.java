package io.ternmq.jdbc;

import io.ternmq.Admin;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.OutboxMessages;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.TopicSettings;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.jdbc.outbox.EnvelopeFormat;
import io.ternmq.jdbc.outbox.OutboxEnvelopes;
import io.ternmq.jdbc.outbox.OutboxRelay;
import io.ternmq.jdbc.outbox.OutboxSettings;
import io.ternmq.jdbc.outbox.OutboxStore;
import io.ternmq.jdbc.outbox.OutboxTables;
import io.ternmq.jdbc.outbox.OutboxTables.SenderState;
import io.ternmq.jdbc.outbox.RelayedBacklog;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.jdbc.send.KeyBarrier;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An outbox in the tables of a database queue. A send joins the transaction as an {@linkplain OutboxEnvelopes envelope},
 * which the {@link OutboxRelay} forwards. Delayed messages wait here, so that a recall can join too.
 */
final class JdbcOutbox implements TransactionOutbox {

    static final String HANDLE_PREFIX = "outbox ";

    /** An older backlog is a problem even if this process sees no failure. */
    private static final Duration BACKLOG_AGE_MAX = Duration.ofMinutes(1);

    /** As long as closing waits for other pending sends. */
    private static final Duration CLOSE_TIME = Duration.ofSeconds(10);

    /** A send's own timeout is at most this long, and ends its wait. */
    private static final Duration HELD_MAX = Duration.ofDays(365);

    private final JdbcEngine engine;
    private final TernMQ database;
    private final String name;
    private final long onceWindowMs;
    private final OutboxTables tables;
    private final OutboxStore store;
    private final OutboxRelay relay;
    private final KeyBarrier barrier;
    private final ProblemList problems;

    /** Starts to relay. Closing the outbox closes the engine. */
    JdbcOutbox(JdbcEngine engine, OutboxSettings own, JdbcSettings settings, TernMQ target, String user) {
        this.engine = engine;
        this.database = EngineMQ.of(engine, OpenOptions.NONE);
        this.name = own.name();
        this.onceWindowMs = settings.retention().toMillis();
        this.problems = engine.problems();
        this.tables = new OutboxTables(engine.outboxParts(), database.admin());
        this.store = new OutboxStore(tables, own, user);
        keep(store.topic(), settings.partitions(), "consumed");
        keep(database.admin().deadLetterTopic(store.topic()), 1, "forever");
        Awaiting.get(engine.outboxParts().topics().getOrCreateGroup(NameEscaping.escapeGroup(store.topic())));
        this.relay = new OutboxRelay(
                store,
                target,
                () -> Awaiting.get(EngineMQ.engineOf(target).destination()),
                settings.poll(),
                settings.heartbeat());
        this.barrier = new KeyBarrier(
                engine.outboxParts().querying(),
                new RelayedBacklog(store, relay),
                engine::schedule,
                engine::nanoTime,
                HELD_MAX);
        relay.start();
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
    public boolean canJoin(Object resource) {
        return engine.canJoin(resource);
    }

    /**
     * Uses the engine's reserve connection. The caller may still hold one of the pool, and would deadlock with others
     * that do if each needed a second.
     */
    private <T> T inOwnTransaction(Function<Object, T> action) {
        Awaiting.get(engine.writable(NameEscaping.escape(store.topic()))); // a lookup needs that connection too
        return Awaiting.get(engine.outboxParts()
                .relaying()
                .submitChange("writing to the outbox", connection -> SqlTransaction.run(connection, action::apply)));
    }

    @Override
    public @Nullable CompletableFuture<Void> whenRelayed(List<OutgoingMessage> messages, Duration timeout) {
        List<KeyBarrier.Key> keys = OutboxEnvelopes.keysBefore(messages);
        return keys.isEmpty()
                ? null
                : barrier.enter(
                        keys,
                        messages.stream().mapToLong(each -> each.body().length).sum());
    }

    @Override
    public List<SendReceipt> send(List<OutgoingMessage> messages, Object resource) {
        if (OWN_TRANSACTION.equals(resource)) {
            return inOwnTransaction(connection -> send(messages, connection));
        }
        if (messages.size() > 1) {
            for (OutgoingMessage each : messages) {
                engine.checkJoined(
                        new OutgoingMessage(each.id(), OutboxEnvelopes.wrap(store.topic(), each), each.body()));
            }
        }
        return messages.stream().map(each -> store(each, resource)).toList();
    }

    private SendReceipt store(OutgoingMessage message, Object resource) {
        Message envelope = OutboxEnvelopes.wrap(store.topic(), message);
        Object transaction = EnvelopeFormat.mark(envelope)
                .<Object>map(mark -> new MarkedJoin(resource, mark))
                .orElse(resource);
        SendReceipt stored = database.joining(transaction).send(envelope);
        relay.expect();
        if (message.job() != null) {
            return OutgoingMessage.jobReceipt(message.id(), message.message().topic(), null);
        }
        return new SendReceipt(
                message.id(),
                new Partition(message.message().topic(), "", -1),
                -1,
                stored.recallHandle().map(handle -> HANDLE_PREFIX + handle));
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return engine.recallHandle(NameEscaping.escape(store.topic()), id, deliverAt)
                .map(handle -> HANDLE_PREFIX + handle);
    }

    @Override
    public boolean hasIssued(String handle) {
        return handle.startsWith(HANDLE_PREFIX);
    }

    @Override
    public RecallResult recall(String topic, String handle, @Nullable Object resource) {
        if (OWN_TRANSACTION.equals(resource)) {
            return hasIssued(handle)
                    ? recall(topic, handle, null)
                    : inOwnTransaction(connection -> recall(topic, handle, connection));
        }
        Producer producer = resource == null ? database : database.joining(resource);
        if (hasIssued(handle)) {
            String text = handle.substring(HANDLE_PREFIX.length());
            JdbcRecallHandle parsed = JdbcRecallHandle.parse(text);
            // A closing relay of 0.5 removes its marks, although the server may have their messages.
            if (parsed.dueMs() <= engine.clock().millis() && store.wasTaken(parsed)) {
                return RecallResult.DELIVERED;
            }
            RecallResult result = producer.recall(store.topicOf(parsed), text);
            return result == RecallResult.UNKNOWN && store.wasTaken(parsed) ? RecallResult.DELIVERED : result;
        }
        producer.send(OutboxEnvelopes.wrapRecall(store.topic(), topic, handle));
        relay.expect();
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
        return engine.once(SentId.of(0, id, Math.max(onceWindowMs, engine.retentionMs())), resource);
    }

    @Override
    public Lag lag() {
        return store.lag()
                .plus(tables.lag(
                        store.unrelayed().stream().map(SenderState::topic).toList()));
    }

    @Override
    public OutboxMessages messages(Function<StoredMessage, ReceivedMessage> view) {
        return tables.messages(store::relayable, view);
    }

    @Override
    public List<HealthProblem> problems() {
        List<HealthProblem> found = new ArrayList<>();
        try {
            List<String> topics = store.relayable();
            Lag lag = tables.lag(topics);
            Optional<String> obstacle = relay.obstacle();
            if (lag.messages() > 0 && (obstacle.isPresent() || lag.age().compareTo(BACKLOG_AGE_MAX) > 0)) {
                found.add(ProblemKind.OUTBOX_BACKLOG.at(
                        store.topic(),
                        "outbox: " + lag.messages() + " messages wait, the oldest for "
                                + lag.age().toSeconds() + " s"
                                + obstacle.map(cause -> ": " + cause).orElse("")));
            }
            found.addAll(tables.unsupportedProcesses());
            topics.forEach(topic -> rejected(topic).ifPresent(found::add));
            for (SenderState other : store.unrelayed()) {
                stranded(other).ifPresent(found::add);
                rejected(other.topic())
                        .map(problem -> problem.withRemedy("no running instance relays for " + other.describe()
                                + "; see them with 'tern outbox list --sender " + other.topic() + "'"))
                        .ifPresent(found::add);
            }
        } catch (TernMQException e) {
            found.add(ProblemKind.OUTBOX_UNAVAILABLE.at(store.topic(), "outbox: " + e.getMessage()));
        }
        problems.report("outbox", found);
        return problems.current();
    }

    private Optional<HealthProblem> rejected(String topic) {
        long count = tables.rejectedCount(topic);
        return count == 0
                ? Optional.empty()
                : Optional.of(ProblemKind.OUTBOX_REJECTED.at(
                        topic, "outbox: " + count + " rejected messages wait to be retried or cancelled"));
    }

    private Optional<HealthProblem> stranded(SenderState sender) {
        Lag lag = tables.lag(List.of(sender.topic()));
        if (lag.messages() == 0 || lag.age().compareTo(BACKLOG_AGE_MAX) <= 0) {
            return Optional.empty();
        }
        return Optional.of(ProblemKind.OUTBOX_STRANDED
                .at(
                        sender.topic(),
                        "outbox: " + lag.messages() + " messages for " + sender.describe() + " have waited for "
                                + lag.age().toSeconds() + " s, and no running instance relays them")
                .withRemedy("start that server and an instance that logs in to it; only if the messages belong on this"
                        + " server, set outbox.adopt=" + sender.topic()));
    }

    @Override
    public void close() {
        try (database) {
            relay.close();
            barrier.close(CLOSE_TIME);
        }
    }
}
