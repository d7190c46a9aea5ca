package io.ternmq.jdbc;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.TernMQ;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.consume.GroupPosition;
import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.message.RowOrigin;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Operator access to a database queue: what the command line needs beyond the API. It never applies retention, because
 * it does not know the applications' retention time. Thread-safe.
 */
public final class DatabaseTools implements AutoCloseable {

    /**
     * The pseudo group id under which {@code tern_once} records the dead letters that have been redriven, that is,
     * sent to their topic again.
     */
    private static final int NO_GROUP = 0;

    private final JdbcEngine engine;
    private final TernMQ queue;
    private final Components components;
    private final QueueSelector selector = QueueSelectors.byKeyOrInTurn();

    /** The engine's components that the tools use. */
    record Components(
            Session session,
            Dialect dialect,
            JdbcTopics topics,
            JdbcConsumers consuming,
            WaitingMessages waiting,
            DelayedMessages delayed) {}

    private DatabaseTools(JdbcEngine engine) {
        this.engine = engine;
        engine.schedules().leaveToOthers();
        this.queue = EngineMQ.of(engine, OpenOptions.NONE);
        this.components = engine.parts();
    }

    /**
     * Opens a queue, which the caller must close.
     *
     * @param url a JDBC URL
     * @param settings as for {@link io.ternmq.TernMQBuilder#set}
     * @throws io.ternmq.TernMQException if the queue cannot be opened
     */
    public static DatabaseTools open(String url, Map<String, String> settings) {
        return new DatabaseTools(JdbcProvider.engine(
                Address.parse(url), OpenOptions.NONE, JdbcSettings.of(settings).withoutRetention()));
    }

    /** Returns the engine, which is closed with this object. */
    public Engine engine() {
        return engine;
    }

    /** Returns the application API, which is closed with this object. */
    public TernMQ queue() {
        return queue;
    }

    /** Lists all topic names in order, including retry, dead-letter and reply topics. */
    public CompletableFuture<List<String>> allTopics() {
        return components.topics().allNames();
    }

    /** Returns a group's committed offset for each partition that it has consumed. */
    public CompletableFuture<Map<Partition, Long>> progress(String group) {
        return components.consuming().committed(group);
    }

    /** Like {@link #progress}, but with the unacknowledged offsets needed to compute the lag. */
    public CompletableFuture<Map<Partition, GroupPosition>> positions(String group) {
        return components.consuming().positions(group);
    }

    public DelayedMessages delayed() {
        return components.delayed();
    }

    /** Returns the sorted names of a group's members. */
    public CompletableFuture<List<String>> members(String group) {
        return components.consuming().members(group);
    }

    /**
     * Returns the offsets of the redriven messages in a dead-letter partition.
     *
     * @param from the first offset, inclusive
     * @param to the last offset, exclusive
     */
    public CompletableFuture<Set<Long>> redriven(Partition partition, long from, long to) {
        int part = components.topics().part(partition).id();
        return components.session().submit("listing redriven messages", connection -> {
            Set<Long> offsets = new HashSet<>();
            try (PreparedStatement statement = connection.prepareStatement(components
                    .dialect()
                    .sql("SELECT pos FROM tern_once WHERE grp = ? AND part = ? AND pos >= ? AND pos < ?"))) {
                statement.setInt(1, NO_GROUP);
                statement.setInt(2, part);
                statement.setLong(3, from);
                statement.setLong(4, to);
                try (ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        offsets.add(rows.getLong(1));
                    }
                }
            }
            return offsets;
        });
    }

    /**
     * Redrives a dead letter. One transaction stores the new message and records that the dead letter has been
     * redriven.
     *
     * @param message the message to send; it keeps the dead letter's id
     * @param onlyOnce whether to skip a dead letter that was already redriven
     * @return false if the dead letter was skipped
     */
    public CompletableFuture<Boolean> redrive(StoredMessage dead, Message message, boolean onlyOnce) {
        OutgoingMessage outgoing = new OutgoingMessage(dead.id(), message, (byte[]) message.body());
        NewMessage row = MessageRows.of(outgoing, engine.clock().millis());
        RowOrigin rowOrigin = (RowOrigin) dead.origin();
        return engine.writable(message.topic()).thenCompose(writable -> {
            int part =
                    components.topics().part(selector.select(message, writable)).id();
            return components.session().submit("redriving a dead letter", connection -> {
                connection.setAutoCommit(false);
                try {
                    boolean isSent = mark(connection, rowOrigin) || !onlyOnce;
                    if (isSent) {
                        components.waiting().join(connection, part, Duration.ZERO.toMillis(), row);
                    }
                    connection.commit();
                    return isSent;
                } catch (SQLException | RuntimeException e) {
                    connection.rollback();
                    throw e;
                } finally {
                    connection.setAutoCommit(true);
                }
            });
        });
    }

    private boolean mark(Connection connection, RowOrigin dead) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(components
                .dialect()
                .insertIgnore("INSERT INTO tern_once (grp, part, pos, since) VALUES (?, ?, ?, $now)"))) {
            statement.setInt(1, NO_GROUP);
            statement.setInt(2, dead.part());
            statement.setLong(3, dead.pos());
            return statement.executeUpdate() == 1;
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
