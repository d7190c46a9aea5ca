package io.ternmq.jdbc.outbox;

import io.ternmq.Lag;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The outbox's tables, as one instance sees them: its own topic, and what waits for it. Thread-safe; the methods block. */
public final class OutboxStore {

    final OutboxTables tables;
    final OutboxParts parts;
    final OutboxSettings settings;
    final OutboxRows rows;
    final OutboxLog log;

    private final String user;
    private volatile String topic;

    /** Registers this instance's sender. */
    public OutboxStore(OutboxTables tables, OutboxSettings settings, String user) {
        this.tables = tables;
        this.parts = tables.parts;
        this.rows = tables.rows;
        this.log = tables.log;
        this.settings = settings;
        this.user = user;
        this.topic = settings.name();
        SenderList _ = query(connection -> senders(connection, ""));
    }

    /** Returns the topic into which this instance sends. */
    public String topic() {
        return topic;
    }

    /** @param destination as the server has just named it; empty for no news */
    SenderList senders(Connection connection, String destination) throws SQLException {
        SenderList senders = SenderList.register(connection, parts.dialect(), settings, user, destination, topic);
        topic = senders.own().topic();
        return senders;
    }

    /** Returns the topics whose messages this instance may relay. */
    public List<String> relayable() {
        return query(connection -> senders(connection, "")).relayable();
    }

    /** Counts the due messages that this instance may relay. */
    public Lag lag() {
        return tables.lag(relayable());
    }

    /** Returns the other senders whose messages neither this instance may relay, nor another one does. */
    public List<OutboxTables.SenderState> unrelayed() {
        List<String> relayable = relayable();
        return tables.senders().stream()
                .filter(each -> !each.isRelayed() && !relayable.contains(each.topic()))
                .toList();
    }

    /** Returns the topic in which a delayed message waits. A reserved handle can be from before a change of address. */
    public String topicOf(JdbcRecallHandle handle) {
        return handle.isReserved()
                ? query(connection -> rows.topicOfDelayed(
                                connection, senders(connection, "").relayable(), handle.id(), handle.dueMs()))
                        .orElse(topic)
                : topic;
    }

    /** Returns whether a relay has taken the delayed message, because it was due. */
    public boolean wasTaken(JdbcRecallHandle handle) {
        return query(connection -> rows.wasTaken(connection, handle.id(), handle.dueMs()));
    }

    private <T> T query(Session.Work<T> work) {
        return tables.query(work);
    }
}
