package io.ternmq.jdbc;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.TernMQ;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.consume.Consuming;
import io.ternmq.jdbc.consume.GroupPosition;
import io.ternmq.jdbc.message.Drafts;
import io.ternmq.jdbc.message.Origin;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Topics;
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
 * A queue in a database for its operators: what the command line needs, and the API has no word for. It never deletes old messages, since it does
 * not know how long the applications want to keep them. Thread-safe.
 */
public final class DatabaseTools implements AutoCloseable {

    /** Marks of dead letters that were sent again lie among those of effects, for no group. */
    private static final int NO_GROUP = 0;

    private final JdbcEngine engine;
    private final TernMQ queue;
    private final Parts parts;
    private final QueueSelector selector = QueueSelectors.byKeyOrInTurn();

    /** What it works with, which is the engine's. */
    record Parts(
            Session session,
            Dialect dialect,
            Topics topics,
            Consuming consuming,
            WaitingMessages waiting,
            DelayedMessages delayed) {}

    private DatabaseTools(JdbcEngine engine) {
        this.engine = engine;
        this.queue = EngineMQ.of(engine, OpenOptions.NONE);
        this.parts = engine.parts();
    }

    /**
     * Opens a queue.
     *
     * @param url      a JDBC URL
     * @param settings as of {@link io.ternmq.TernMQBuilder#set}
     * @return to be closed
     * @throws io.ternmq.TernMQException when it cannot be opened
     */
    public static DatabaseTools open(String url, Map<String, String> settings) {
        return new DatabaseTools(JdbcProvider.engine(
                Address.parse(url), OpenOptions.NONE, JdbcSettings.of(settings).withoutRetention()));
    }

    /**
     * What moves the messages.
     *
     * @return closed with this
     */
    public Engine engine() {
        return engine;
    }

    /**
     * The queue as applications have it.
     *
     * @return closed with this
     */
    public TernMQ queue() {
        return queue;
    }

    /**
     * Lists all topics.
     *
     * @return names in order, those of retries, dead letters and answers included
     */
    public CompletableFuture<List<String>> allTopics() {
        return parts.topics().allNames();
    }

    /**
     * How far a group has come.
     *
     * @param group which
     * @return the first offset that is not done, by partition; nothing where it has consumed nothing
     */
    public CompletableFuture<Map<Partition, Long>> progress(String group) {
        return parts.consuming().committed(group);
    }

    /**
     * As {@link #progress}, with what is needed to count the lag.
     *
     * @param group its name
     * @return by partition, where it has consumed something
     */
    public CompletableFuture<Map<Partition, GroupPosition>> positions(String group) {
        return parts.consuming().positions(group);
    }

    /**
     * The delayed messages that wait.
     *
     * @return they can be listed and moved
     */
    public DelayedMessages delayed() {
        return parts.delayed();
    }

    /**
     * Who is in a group.
     *
     * @param group which
     * @return names in order
     */
    public CompletableFuture<List<String>> members(String group) {
        return parts.consuming().members(group);
    }

    /**
     * Which dead letters were sent again.
     *
     * @param partition of a topic of dead letters
     * @param from      the first offset that is looked at
     * @param to        the one behind the last
     * @return their offsets
     */
    public CompletableFuture<Set<Long>> redriven(Partition partition, long from, long to) {
        int part = parts.topics().part(partition).id();
        return parts.session().ask("looking what was redriven", connection -> {
            Set<Long> offsets = new HashSet<>();
            try (PreparedStatement statement = connection.prepareStatement(parts.dialect()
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
     * Sends a dead letter again: the new message and the mark that it was sent are there together.
     *
     * @param dead     as it was read
     * @param message  what is sent; it keeps the id
     * @param onlyOnce whether not to send it where it was sent again before
     * @return false when it was not sent
     */
    public CompletableFuture<Boolean> redrive(StoredMessage dead, Message message, boolean onlyOnce) {
        OutgoingMessage outgoing = new OutgoingMessage(dead.id(), message, (byte[]) message.body());
        NewMessage row = Drafts.of(outgoing, engine.clock().millis());
        Origin origin = (Origin) dead.origin();
        return engine.writable(message.topic()).thenCompose(writable -> {
            int part = parts.topics().part(selector.select(message, writable)).id();
            return parts.session().ask("sending a dead letter again", connection -> {
                connection.setAutoCommit(false);
                try {
                    boolean isSent = mark(connection, origin) || !onlyOnce;
                    if (isSent) {
                        parts.waiting().join(connection, part, Duration.ZERO.toMillis(), row);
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

    private boolean mark(Connection connection, Origin dead) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                parts.dialect().insertNew("INSERT INTO tern_once (grp, part, pos, since) VALUES (?, ?, ?, $now)"))) {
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
