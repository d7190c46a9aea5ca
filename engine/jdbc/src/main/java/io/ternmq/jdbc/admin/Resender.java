package io.ternmq.jdbc.admin;

import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.DeadLetterRules;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.engine.Futures;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.jdbc.consume.DeadLetterCopy;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.send.RouteMark;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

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
     * Resends a dead letter with the same message id, and marks it as resolved in the same transaction.
     *
     * @return false if the dead letter was already resolved, and was therefore skipped
     */
    boolean resolve(LogEntry dead, DeadLetterRules.Resend resend) {
        MessageAdmin.Edit edit = resend.edit();
        String topic = resend.topic(
                ResentProperties.originTopic(dead::property),
                name -> context.catalog().find(name).isPresent(),
                isOriginDeleted(dead));
        Map<String, String> properties = properties(dead, edit);
        properties.put(PropertyNames.REDRIVEN_FROM, dead.offsetId());
        if (resend.isRetry()) {
            properties.put(PropertyNames.RETRY_GROUP, resend.group());
            String source = ResentProperties.deadLetterSource(dead::property);
            if (source != null) {
                properties.put(PropertyNames.RETRY_TOPIC, topic);
                String origin = JdbcTopics.origin(dead.row().all());
                if (origin != null) {
                    properties.put(PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID, origin);
                }
                NewMessage copy =
                        MessageRows.create(dead.row().id(), dead.row().sentMs(), properties, body(dead, edit));
                return retryInDeadLetterTopic(dead, resend, source, copy);
            }
        }
        JdbcTopic target = target(topic);
        int part = target.route(selector, properties).id();
        NewMessage copy = MessageRows.create(dead.row().id(), dead.row().sentMs(), properties, body(dead, edit));
        Dialect dialect = context.parts().dialect();

        boolean isSent = context.sql().call(connection -> {
            return SqlTransaction.run(connection, open -> {
                boolean sends =
                        ResolvedMarks.add(open, dialect, dead.range().id(), dead.offset()) || !resend.skipsMarked();
                requireStored(open, dead);
                if (sends) {
                    context.parts().waiting().join(open, part, copy, RouteMark.of(target.routeSize(properties)), "");
                }
                return sends;
            });
        });
        context.parts().mover().expect();
        return isSent;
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
        LogRange range = dead.range();
        String select = "SELECT stored_at FROM " + range.table(dead.offset()) + " WHERE part = ? AND pos = ?";
        Optional<Long> storedMs = context.parts().dialect().number(transaction, select, range.id(), dead.offset());
        if (!storedMs.equals(Optional.of(dead.row().storedMs()))) {
            throw SearchRules.unknownMessage(range.topic(), dead.offsetId());
        }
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
        return context.load(name);
    }
}
