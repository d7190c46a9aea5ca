package io.ternmq.jdbc.admin;

import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.DeadLetterRules;
import io.ternmq.admin.common.DeadLetterRules.ResendResult;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.engine.Futures;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.jdbc.consume.DeadLetterCopy;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.send.RouteMark;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.AppendPosition;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.jdbc.topic.ResolvedMarks;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.FieldEdits;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.runtime.message.MessageIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Resends stored messages, without the properties that earlier deliveries added. Thread-safe. */
final class Resender {
    /** The reserved properties that a sender sets, beside the binary fields. */
    private static final Set<String> HEADERS = Set.of(
            PropertyNames.KEYS,
            PropertyNames.TAGS,
            PropertyNames.SHARDING_KEY,
            PropertyNames.LANE,
            PropertyNames.PRIORITY);

    private static final int REDIRECTS_MAX = 8;
    private static final int BATCH_BYTES_MAX = 256 << 10;

    private final AdminContext context;
    private final MessageIds ids;
    private final QueueSelector selector = QueueSelectors.byKeyOrInTurn();

    Resender(AdminContext context) {
        this.context = context;
        this.ids = new MessageIds(context.parts().engine().clock());
    }

    /** Sends a copy with a new id. */
    SentMessage resend(LogEntry stored, String topic, MessageAdmin.Edit edit) {
        Map<String, String> properties = properties(stored, edit);
        NewMessage copy = MessageRows.create(ids.next(), stored.row().sentMs(), properties, body(stored, edit));
        return context.await(append(topic, properties, copy, REDIRECTS_MAX));
    }

    private CompletableFuture<SentMessage> append(
            String topic, Map<String, String> properties, NewMessage copy, int redirectsLeft) {
        JdbcTopic target = target(topic);
        Partition partition = target.route(selector, properties).partition();
        CompletableFuture<SentMessage> sent = Futures.of(
                        () -> context.parts().appender().append(partition, List.of(copy), target.routeSize(properties)))
                .thenApply(position ->
                        new SentMessage(copy.id(), topic, partition.id(), position.first(), partition.id()));
        boolean isStale = context.await(
                sent.handle((stored, failure) -> failure != null && failure.getCause() instanceof StaleRouteException));
        return isStale && redirectsLeft > 0 ? append(topic, properties, copy, redirectsLeft - 1) : sent;
    }

    /**
     * Resends the first of these dead letters with their message ids, and marks them as resolved in the same transaction.
     *
     * @param letters of one log table, in ascending order
     * @param results gets the result of each in turn; an exception concerns the next one
     */
    void resolve(List<LogEntry> letters, DeadLetterRules.Resend resend, Consumer<ResendResult> results) {
        LogEntry first = letters.get(0);
        if (resend.resolution().action() == DeadLetterAdmin.Action.DISCARD) {
            String origin = ResentProperties.originTopic(first::property);
            resend.requirePermitted(origin);
            store(
                    letters.stream()
                            .takeWhile(dead -> Objects.equals(origin, ResentProperties.originTopic(dead::property)))
                            .toList(),
                    List.of(),
                    resend,
                    results);
            return;
        }
        String source = source(first, resend);
        if (source != null) {
            results.accept(result(retryInDeadLetterTopic(first, resend, source, copyForSource(first, resend))));
            return;
        }
        JdbcTopic target = target(topic(first, resend));
        List<LogEntry> batch = leadingLike(letters, target, resend);
        Map<Long, byte[]> bodies = new HashMap<>();
        context.rows()
                .views(
                        batch.stream()
                                .filter(dead -> resend.edit(dead.offset()).body() == null)
                                .toList(),
                        Integer.MAX_VALUE)
                .forEach(view -> bodies.put(view.offset(), view.body()));
        List<WaitingMessages.Routed> copies = new ArrayList<>();
        for (LogEntry dead : batch) {
            try {
                Map<String, String> properties = copyProperties(dead, resend);
                byte[] body = Objects.requireNonNullElseGet(
                        bodies.get(dead.offset()), () -> body(dead, resend.edit(dead.offset())));
                copies.add(new WaitingMessages.Routed(
                        target.route(selector, properties).id(),
                        MessageRows.create(dead.row().id(), dead.row().sentMs(), properties, body),
                        RouteMark.of(target.routeSize(properties))));
            } catch (RuntimeException failure) {
                if (copies.isEmpty()) {
                    throw failure;
                }
                break; // it fails again as the first of the next call
            }
        }
        store(batch.subList(0, copies.size()), copies, resend, results);
    }

    /** Returns the first dead letter, and those after it that come from the topic and fit into a small statement. */
    private static List<LogEntry> leadingLike(List<LogEntry> letters, JdbcTopic target, DeadLetterRules.Resend resend) {
        LogEntry first = letters.get(0);
        int count = 1;
        for (long bytes = bytes(first, resend); count < letters.size(); count++) {
            LogEntry next = letters.get(count);
            bytes += bytes(next, resend);
            if (bytes > BATCH_BYTES_MAX || source(next, resend) != null || !isLike(first, next, target, resend)) {
                break;
            }
        }
        return letters.subList(0, count);
    }

    /** Returns whether the checks of the first dead letter's destination hold for the other one too. */
    private static boolean isLike(LogEntry first, LogEntry other, JdbcTopic target, DeadLetterRules.Resend resend) {
        return resend.resolution().topic() == null
                ? comesFrom(target, other)
                : Objects.equals(
                        ResentProperties.originTopic(first::property), ResentProperties.originTopic(other::property));
    }

    private static long bytes(LogEntry dead, DeadLetterRules.Resend resend) {
        byte[] edited = resend.edit(dead.offset()).body();
        return (edited == null ? dead.bodyBytes() : edited.length)
                + dead.row().all().entrySet().stream()
                        .mapToLong(property -> property.getKey().length()
                                + (long) property.getValue().length())
                        .sum();
    }

    /** A deleted topic of the same name had other partitions. */
    private static boolean comesFrom(JdbcTopic topic, LogEntry dead) {
        OptionalInt origin = JdbcTopics.originPart(dead.row().all());
        return topic.name().equals(ResentProperties.originTopic(dead::property))
                && (origin.isEmpty() || topic.parts().stream().anyMatch(part -> part.id() == origin.getAsInt()));
    }

    /** @param copies one for each dead letter; none to discard them */
    private void store(
            List<LogEntry> letters,
            List<WaitingMessages.Routed> copies,
            DeadLetterRules.Resend resend,
            Consumer<ResendResult> results) {
        Optional<ResendResult> ofAll = context.sql()
                .call(connection -> SqlTransaction.run(connection, open -> markAndJoin(open, letters, copies, resend)));
        context.parts().mover().expect();
        for (int i = 0; i < letters.size(); i++) {
            if (ofAll.isPresent()) {
                results.accept(ofAll.get());
            } else {
                store(letters.subList(i, i + 1), copies.isEmpty() ? copies : copies.subList(i, i + 1), resend, results);
            }
        }
    }

    /** Changes nothing and returns empty if the dead letters would have different results. */
    private Optional<ResendResult> markAndJoin(
            Connection transaction,
            List<LogEntry> letters,
            List<WaitingMessages.Routed> copies,
            DeadLetterRules.Resend resend)
            throws SQLException {
        List<Long> offsets = letters.stream().map(LogEntry::offset).toList();
        int added = ResolvedMarks.add(
                transaction, context.parts().dialect(), letters.get(0).range().id(), offsets);
        if (letters.size() == 1) {
            requireStored(transaction, letters.get(0));
        } else if ((added > 0 && added < letters.size()) || !areStored(transaction, letters)) {
            transaction.rollback();
            return Optional.empty();
        }
        boolean sends = added > 0 || !resend.skipsMarked();
        if (sends && !copies.isEmpty()) {
            context.parts().waiting().join(transaction, copies, "");
        }
        return Optional.of(result(sends));
    }

    private static ResendResult result(boolean isSent) {
        return isSent ? ResendResult.SENT : ResendResult.MARKED;
    }

    private String topic(LogEntry dead, DeadLetterRules.Resend resend) {
        return resend.topic(
                ResentProperties.originTopic(dead::property),
                name -> context.catalog().find(name).isPresent(),
                isOriginDeleted(dead));
    }

    /** Returns the dead-letter topic that the group has consumed, if a retry must go there. */
    private static @Nullable String source(LogEntry dead, DeadLetterRules.Resend resend) {
        return resend.isRetry() ? ResentProperties.deadLetterSource(dead::property) : null;
    }

    private static Map<String, String> copyProperties(LogEntry dead, DeadLetterRules.Resend resend) {
        Map<String, String> properties = properties(dead, resend.edit(dead.offset()));
        properties.put(PropertyNames.REDRIVEN_FROM, dead.offsetId());
        if (resend.isRetry()) {
            properties.put(PropertyNames.RETRY_GROUP, resend.group());
        }
        return properties;
    }

    private NewMessage copyForSource(LogEntry dead, DeadLetterRules.Resend resend) {
        String topic = topic(dead, resend);
        Map<String, String> properties = copyProperties(dead, resend);
        properties.put(PropertyNames.RETRY_TOPIC, topic);
        String origin = JdbcTopics.origin(dead.row().all());
        if (origin != null) {
            properties.put(PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID, origin);
        }
        return MessageRows.create(
                dead.row().id(), dead.row().sentMs(), properties, body(dead, resend.edit(dead.offset())));
    }

    /**
     * Retries a dead letter of a group that consumes another group's dead letters. The copy joins those, as a resolved
     * one. Its mark needs its offset, so the copy is stored first, and a crash in between leaves both unresolved.
     */
    private boolean retryInDeadLetterTopic(
            LogEntry dead, DeadLetterRules.Resend resend, String source, NewMessage copy) {
        Dialect dialect = context.parts().dialect();
        String select = "SELECT pos FROM tern_once WHERE grp = ? AND part = ? AND pos = ?";
        boolean isMarked = context.sql().call(connection -> {
            requireStored(connection, dead);
            return dialect.number(
                            connection,
                            select,
                            ResolvedMarks.GROUP,
                            dead.range().id(),
                            dead.offset())
                    .isPresent();
        });
        if (isMarked && resend.skipsMarked()) {
            return false;
        }
        JdbcPartition part = context.await(context.parts().topics().getOrCreate(source))
                .parts()
                .get(0);
        AppendPosition stored = context.await(context.parts().appender().append(part.partition(), List.of(copy)));
        return context.sql()
                .call(connection -> SqlTransaction.run(connection, open -> {
                    new DeadLetterCopy(part.id(), stored).requireNotLost(open, new LogTableReader(dialect));
                    requireStored(open, dead);
                    ResolvedMarks.add(open, dialect, part.id(), stored.first());
                    ResolvedMarks.add(open, dialect, dead.range().id(), dead.offset());
                    return true;
                }));
    }

    /** The mark of a dead letter that a failover has lost would resolve the next one at that offset. */
    private void requireStored(Connection transaction, LogEntry dead) throws SQLException {
        if (!areStored(transaction, List.of(dead))) {
            throw SearchRules.unknownMessage(dead.range().topic(), dead.offsetId());
        }
    }

    private boolean areStored(Connection transaction, List<LogEntry> letters) throws SQLException {
        LogEntry first = letters.get(0);
        String select = "SELECT pos, stored_at FROM " + first.range().table(first.offset())
                + " WHERE part = ? AND pos >= ? AND pos <= ?";
        Set<List<Long>> stored = Set.copyOf(context.parts()
                .dialect()
                .queryByIndex(
                        transaction,
                        select,
                        row -> List.of(row.getLong(1), row.getLong(2)),
                        first.range().id(),
                        first.offset(),
                        letters.get(letters.size() - 1).offset()));
        return letters.stream()
                .allMatch(dead ->
                        stored.contains(List.of(dead.offset(), dead.row().storedMs())));
    }

    private boolean isOriginDeleted(LogEntry dead) {
        OptionalInt part = JdbcTopics.originPart(dead.row().all());
        String select = "SELECT id FROM tern_part WHERE id = ?";
        return part.isPresent()
                && context.sql()
                        .call(connection -> context.parts().dialect().number(connection, select, part.getAsInt()))
                        .isEmpty();
    }

    private byte[] body(LogEntry stored, MessageAdmin.Edit edit) {
        return Objects.requireNonNullElseGet(
                edit.body(), () -> context.rows().whole(stored).body());
    }

    private static Map<String, String> properties(LogEntry stored, MessageAdmin.Edit edit) {
        Objects.requireNonNullElse(edit.properties(), Map.<String, String>of()).forEach((name, value) -> {
            if (!value.isEmpty()
                    && ReservedProperties.contains(name)
                    && !HEADERS.contains(name)
                    && !BinaryFields.isProperty(name)) {
                throw AdminException.invalid("property: '" + name + "' (expected: a name that the queue does not use)");
            }
        });
        Map<String, String> properties =
                FieldEdits.edited(ResentProperties.kept(stored.row().all()), edit.properties(), edit.body());
        properties.remove(PropertyNames.UNIQUE_KEY); // the copy's message id is set when its row is created
        return properties;
    }

    private JdbcTopic target(String name) {
        JdbcNames.requireNotInternal(name);
        JdbcTopic topic = context.load(name);
        topic.requireWritableForAdmin();
        return topic;
    }
}
