package io.ternmq.jdbc.admin;

import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.SentMessage;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.state.ProcessIds;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.runtime.message.MessageIds;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Resends stored messages, without the properties that earlier deliveries added. Thread-safe. */
final class Resender {
    /** The pseudo group id under which {@code tern_once} records the dead letters that were redriven or retried. */
    static final int RESOLVED_GROUP = 0;

    /** The reserved properties that a sender sets. */
    private static final Set<String> HEADERS = Set.of(
            PropertyNames.KEYS,
            PropertyNames.TAGS,
            PropertyNames.SHARDING_KEY,
            PropertyNames.LANE,
            PropertyNames.PRIORITY);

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
        Partition partition = partition(topic, properties).partition();
        NewMessage copy = MessageRows.create(ids.next(), stored.row().sentMs(), properties, body(stored, edit));
        long offset = context.await(context.parts().appender().append(partition, List.of(copy)))
                .first();
        return new SentMessage(copy.id(), topic, partition.id(), offset);
    }

    /**
     * Sends a dead letter under its id, and marks it as resolved in the same transaction.
     *
     * @param group the only group that receives it; null for all
     * @param onlyOnce whether to skip a dead letter that is resolved already
     * @return false if it was skipped
     */
    boolean resolve(LogEntry dead, @Nullable String group, MessageAdmin.Edit edit, boolean onlyOnce) {
        String topic = edit.topic() == null ? dead.property(PropertyNames.RETRY_TOPIC) : edit.topic();
        if (topic == null) {
            throw AdminException.invalid("its original topic is unknown");
        }
        if (context.catalog().find(topic).isEmpty()) {
            throw Rejections.notFound("topic", "topic '" + topic + "' does not exist");
        }
        Map<String, String> properties = properties(dead, edit);
        properties.put(PropertyNames.REDRIVEN_FROM, dead.offsetId());
        if (group != null) {
            properties.put(PropertyNames.RETRY_GROUP, group);
        }
        int part = partition(topic, properties).id();
        NewMessage copy = MessageRows.create(dead.row().id(), dead.row().sentMs(), properties, body(dead, edit));
        Dialect dialect = context.parts().dialect();
        String mark = "INSERT INTO tern_once (grp, part, pos, since) VALUES (?, ?, ?, $now)";
        boolean isSent = context.sql().call(connection -> {
            if (group != null) {
                ProcessIds.requireNoPreviousRelease(connection, dialect, "a retry for one group");
            }
            return SqlTransaction.run(connection, open -> {
                boolean sends = dialect.insertIfAbsent(
                                open, mark, RESOLVED_GROUP, dead.range().id(), dead.offset())
                        || !onlyOnce;
                if (sends) {
                    context.parts().waiting().join(open, part, copy);
                }
                return sends;
            });
        });
        context.parts().relay().expect();
        return isSent;
    }

    private byte[] body(LogEntry stored, MessageAdmin.Edit edit) {
        return Objects.requireNonNullElseGet(
                edit.body(), () -> context.rows().whole(stored).body());
    }

    private static Map<String, String> properties(LogEntry stored, MessageAdmin.Edit edit) {
        Predicate<String> isReserved = name -> ReservedProperties.contains(name) && !HEADERS.contains(name);
        Map<String, String> properties = new LinkedHashMap<>(stored.row().all());
        properties.keySet().removeIf(isReserved);
        properties.remove(PropertyNames.FAILURE);
        properties.remove(PropertyNames.FAILURE_MS);
        Objects.requireNonNullElse(edit.properties(), Map.<String, String>of()).forEach((name, value) -> {
            if (value.isEmpty()) {
                properties.remove(name);
            } else if (isReserved.test(name)) {
                throw AdminException.invalid("property: '" + name + "' (expected: a name that the queue does not use)");
            } else {
                properties.put(name, value);
            }
        });
        return properties;
    }

    private JdbcPartition partition(String name, Map<String, String> properties) {
        JdbcNames.requireNotInternal(name);
        return context.load(name).route(selector, MessageKeys.split(properties.get(PropertyNames.KEYS)), properties);
    }
}
