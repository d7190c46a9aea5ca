package io.ternmq.jdbc;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.retention.RetentionStatus;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.send.DeduplicatedSends;
import io.ternmq.jdbc.send.DueMover;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.jdbc.send.JobChange;
import io.ternmq.jdbc.send.JobSends;
import io.ternmq.jdbc.send.KeyBarrier;
import io.ternmq.jdbc.send.RouteMark;
import io.ternmq.jdbc.send.WaitingKeys;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.runtime.message.EpochMillis;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses how a message is stored, based on its delay, its transaction and its topic's attributes. Thread-safe. */
record JdbcSends(
        JdbcTopics topics,
        Appender appender,
        WaitingMessages waiting,
        DeduplicatedSends deduplicated,
        JobSends jobs,
        DueMover mover,
        KeyBarrier barrier,
        TransactionBinding transactions,
        RetentionStatus retention,
        DatabaseClock databaseClock,
        InstantSource clock) {

    /** In a prioritized topic the priority overrides the selected partition, unless the message has an ordering key. */
    JdbcPartition target(Partition selected, Message message) {
        JdbcTopic topic = topics.topicOf(selected);
        return topic.isPrioritized() && message.orderingGroup().isEmpty()
                ? topic.ofPriority(Integer.toString(message.priority()))
                : topic.parts().get(selected.id());
    }

    /** Like {@link #target}, but throws if the topic rejects sends. */
    JdbcPartition admit(Partition selected, Message message) {
        requireAccepting(topics.topicOf(selected));
        return target(selected, message);
    }

    private void requireAccepting(JdbcTopic topic) {
        topic.requireWritable();
        retention.requireNotBlocked(topic);
    }

    NewMessage row(OutgoingMessage message, Map<String, String> systemProperties) {
        return MessageRows.of(message, clock.millis(), systemProperties);
    }

    /** A waiting message follows its key, unless its priority selects the partition. */
    RouteMark route(Partition selected, OutgoingMessage message) {
        return topics.topicOf(selected).isPrioritized()
                        && message.message().orderingGroup().isEmpty()
                ? RouteMark.NONE
                : RouteMark.of(message.routeSize());
    }

    CompletableFuture<SendReceipt> send(
            Partition selected, OutgoingMessage message, Map<String, String> systemProperties) {
        return send(selected, message, systemProperties, isDuplicate -> {});
    }

    /** @param onDeduplicated learns before the result whether the deduplication window has the message's id */
    CompletableFuture<SendReceipt> send(
            Partition selected,
            OutgoingMessage message,
            Map<String, String> systemProperties,
            Consumer<Boolean> onDeduplicated) {
        if (message.job() != null) {
            return jobs.submit(change(selected, message, message.options()))
                    .thenApply(outcome -> OutgoingMessage.jobReceipt(message.id(), selected.topic(), outcome));
        }
        JdbcPartition part = admit(selected, message.message());
        JdbcTopic topic = topics.topicOf(selected);
        long delayMs = delayMs(message.message());
        NewMessage row = row(message, systemProperties);
        if (delayMs > 0 || message.options().isRetry()) { // its time may have passed since the first attempt
            long dueMs = dueMs(message.message(), delayMs);
            return sendLater(topic, part, message, row, dueMs, route(selected, message), onDeduplicated)
                    .thenApply(receipt -> {
                        mover.expect(dueMs);
                        return receipt;
                    });
        }
        return afterCommitted(topic, List.of(row), () -> {
            if (topic.deduplicationMs() > 0
                    && !message.message().properties().containsKey(PropertyNames.REDRIVEN_FROM)) {
                return deduplicated.appendOne(
                        topic, part.partition(), row, message.id(), message.routeSize(), onDeduplicated);
            }
            return appender.append(part.partition(), List.of(row), message.routeSize())
                    .thenApply(stored ->
                            new SendReceipt(message.id(), part.partition(), stored.first(), Optional.empty()));
        });
    }

    /** Appends behind the messages with the same keys that transactions have committed, and that still wait. */
    private <T> CompletableFuture<T> afterCommitted(
            JdbcTopic topic, List<NewMessage> rows, Supplier<CompletableFuture<T>> append) {
        List<KeyBarrier.Key> keys = new ArrayList<>(rows.size());
        long bytes = 0;
        for (NewMessage row : rows) {
            String key = WaitingKeys.keyIn(row.props());
            if (!key.isEmpty()) {
                keys.add(new KeyBarrier.Key(topic.name(), key));
            }
            bytes += row.sizeBytes();
        }
        return keys.isEmpty() && barrier.isEmpty()
                ? append.get()
                : barrier.enter(keys, bytes).thenCompose(_ -> append.get());
    }

    private JobChange change(Partition selected, OutgoingMessage message, SendOptions options) {
        JobRequest job = Objects.requireNonNull(options.job());
        long delayMs = delayMs(message.message());
        if (job.action() != JobRequest.Action.CANCEL) {
            requireAccepting(topics.topicOf(selected));
        }
        return JobChange.of(
                topics.topicOf(selected),
                options,
                target(selected, message.message()).id(),
                row(message, Map.of(PropertyNames.JOB_KEY, job.key())),
                delayMs > 0 ? dueMs(message.message(), delayMs) : 0,
                route(selected, message));
    }

    private CompletableFuture<SendReceipt> sendLater(
            JdbcTopic topic,
            JdbcPartition part,
            OutgoingMessage message,
            NewMessage row,
            long dueMs,
            RouteMark route,
            Consumer<Boolean> onDeduplicated) {
        String id = message.id();
        SendOptions options = message.options();
        SentId request = topic.requestId(options, options.call(id));
        if (topic.deduplicationMs() == 0
                && !options.isRetry()
                && options.abandoned().isEmpty()) {
            var handle = new JdbcRecallHandle(0, 0, part.partition().id(), dueMs, row.id());
            var remembered = request == null ? null : new WaitingMessages.Remembered(request, handle);
            return waiting.putDelayed(part.id(), dueMs, row, route, remembered)
                    .thenApply(seq -> delayedReceipt(part, id, seq, new WaitingMessages.JoinedRow(seq, 0), dueMs));
        }
        List<SentId> ids = Stream.concat(
                        Stream.ofNullable(request),
                        topic.deduplicationMs() == 0 ? Stream.empty() : Stream.of(topic.sentId(row.id())))
                .toList();
        onDeduplicated.accept(topic.deduplicationMs() > 0);
        return deduplicated.once(ids, topic.abandonedIds(options), part.partition(), id, row, connection -> {
            onDeduplicated.accept(false);
            WaitingMessages.JoinedRow stored = waiting.joinDelayed(connection, part.id(), dueMs, row, route);
            return delayedReceipt(part, id, stored.seq(), stored, dueMs);
        });
    }

    private static SendReceipt delayedReceipt(
            JdbcPartition part, String id, long offset, WaitingMessages.JoinedRow stored, long dueMs) {
        JdbcRecallHandle handle = new JdbcRecallHandle(
                stored.seq(), stored.transaction(), part.partition().id(), dueMs, NewMessage.idColumn(id));
        return new SendReceipt(id, part.partition(), offset, Optional.of(handle.toString()));
    }

    private long dueMs(Message message, long delayMs) {
        return message.deliverAt()
                .map(time -> databaseClock.fromLocalMs(EpochMillis.ms(time), clock))
                .orElseGet(() -> databaseClock.nowMs() + delayMs);
    }

    /** Returns 0 or less for immediate delivery. */
    private long delayMs(Message message) {
        long delayMs = message.delay()
                .map(Duration::toMillis)
                .or(() -> message.deliverAt().map(time -> EpochMillis.ms(time) - clock.millis()))
                .orElse(0L);
        if (delayMs > Message.DELAY_MAX.toMillis()) {
            throw new InvalidRequestException(
                    "deliverAt: " + clock.instant().plusMillis(delayMs) + " (expected: at most ten years from now)");
        }
        return delayMs;
    }

    /** Stores a batch atomically, and therefore in one partition. */
    CompletableFuture<List<SendReceipt>> send(Partition selected, List<OutgoingMessage> messages) {
        JdbcTopic topic = topics.topicOf(selected);
        Partition partition = admit(selected, messages.get(0).message()).partition();
        List<NewMessage> rows = new ArrayList<>();
        for (OutgoingMessage each : messages) {
            Partition own =
                    topic.isPrioritized() ? target(selected, each.message()).partition() : partition;
            if (!own.equals(partition)) {
                throw new InvalidRequestException("priority: " + own.id() + " in a batch (expected: " + partition.id()
                        + "; messages of different priorities cannot be sent together)");
            }
            rows.add(row(each, Map.of()));
        }
        return afterCommitted(topic, rows, () -> append(topic, partition, messages, rows));
    }

    private CompletableFuture<List<SendReceipt>> append(
            JdbcTopic topic, Partition partition, List<OutgoingMessage> messages, List<NewMessage> rows) {
        if (topic.deduplicationMs() > 0) {
            return deduplicated.append(
                    topic,
                    Collections.nCopies(rows.size(), partition),
                    rows,
                    messages.stream().map(OutgoingMessage::id).toList(),
                    messages.get(0).routeSize());
        }
        return appender.append(partition, rows, messages.get(0).routeSize())
                .thenApply(stored -> IntStream.range(0, rows.size())
                        .mapToObj(i ->
                                new SendReceipt(messages.get(i).id(), partition, stored.first() + i, Optional.empty()))
                        .toList());
    }

    /** See {@link io.ternmq.engine.Engine#sendAcross}. One statement writes to one log table. */
    CompletableFuture<Optional<List<SendReceipt>>> sendAcross(
            List<Partition> partitions, List<OutgoingMessage> messages) {
        JdbcTopic topic = topics.topicOf(partitions.get(0));
        List<JdbcPartition> parts = IntStream.range(0, messages.size())
                .mapToObj(i -> admit(partitions.get(i), messages.get(i).message()))
                .toList();
        List<Partition> targets = parts.stream().map(JdbcPartition::partition).toList();
        List<NewMessage> rows =
                messages.stream().map(each -> row(each, Map.of())).toList();
        if (parts.stream().anyMatch(each -> each.log() != parts.get(0).log())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return afterCommitted(topic, rows, () -> appendAcross(topic, targets, messages, rows));
    }

    private CompletableFuture<Optional<List<SendReceipt>>> appendAcross(
            JdbcTopic topic, List<Partition> targets, List<OutgoingMessage> messages, List<NewMessage> rows) {
        int routeSize = messages.get(0).routeSize();
        if (topic.deduplicationMs() > 0) {
            return deduplicated
                    .append(
                            topic,
                            targets,
                            rows,
                            messages.stream().map(OutgoingMessage::id).toList(),
                            routeSize)
                    .thenApply(Optional::of);
        }
        Map<Partition, List<NewMessage>> byPartition = new LinkedHashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            byPartition
                    .computeIfAbsent(targets.get(i), any -> new ArrayList<>())
                    .add(rows.get(i));
        }
        return appender.append(byPartition, routeSize).thenApply(positions -> {
            Map<Partition, Long> next = new HashMap<>();
            byPartition
                    .keySet()
                    .forEach(each -> next.put(each, positions.get(next.size()).first()));
            return Optional.of(IntStream.range(0, rows.size())
                    .mapToObj(i -> new SendReceipt(
                            messages.get(i).id(),
                            targets.get(i),
                            next.merge(targets.get(i), 1L, Long::sum) - 1,
                            Optional.empty()))
                    .toList());
        });
    }

    /** Stores a message within the caller's transaction, on the caller's thread. */
    SendReceipt join(Partition selected, OutgoingMessage message, Object resource) {
        if (message.job() != null) {
            // only the application repeats its transaction, so no outcome is kept for a retry
            JobChange change = change(selected, message, message.options().withoutRequestId());
            return OutgoingMessage.jobReceipt(
                    message.id(),
                    selected.topic(),
                    transactions.with(resource, connection -> jobs.join(connection, change)));
        }
        JdbcTopic topic = topics.topicOf(selected);
        JdbcPartition part = admit(selected, message.message());
        NewMessage row = row(message, Map.of());
        long delayMs = delayMs(message.message());
        SendReceipt receipt = transactions.with(resource, connection -> {
            Session.Work<SendReceipt> insert = open -> insert(open, part, message, row, delayMs, resource);
            try {
                return topic.deduplicationMs() == 0
                        ? insert.run(connection)
                        : deduplicated.within(
                                connection, topic.sentId(row.id()), part.partition(), message.id(), insert);
            } catch (SQLException e) {
                throw SqlFailures.of("sending within a transaction", e);
            }
        });
        mover.expect();
        return receipt;
    }

    private SendReceipt insert(
            Connection connection,
            JdbcPartition part,
            OutgoingMessage message,
            NewMessage row,
            long delayMs,
            Object resource) {
        String id = message.id();
        RouteMark route = route(part.partition(), message);
        if (delayMs <= 0) {
            boolean isNegated = message.message().orderingGroup().isPresent() || route.column() != 0;
            String mark = resource instanceof MarkedJoin marked ? marked.mark() : "";
            waiting.join(connection, part.id(), row, isNegated ? route.negated() : route, mark);
            return new SendReceipt(id, part.partition(), -1, Optional.empty());
        }
        long dueMs = dueMs(message.message(), delayMs);
        return delayedReceipt(part, id, -1, waiting.joinDelayed(connection, part.id(), dueMs, row, route), dueMs);
    }
}
