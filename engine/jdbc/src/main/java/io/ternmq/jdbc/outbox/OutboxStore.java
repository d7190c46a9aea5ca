package io.ternmq.jdbc.outbox;

import io.ternmq.Lag;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The outbox's tables, as one instance sees them: its own topic, and what waits for it. Thread-safe; the methods block. */
public final class OutboxStore {

    final OutboxTables tables;
    final OutboxParts parts;
    final OutboxSettings settings;
    final OutboxRows rows;
    final OutboxLog log;

    private final String user;
    private final String topic;

    /** Registers this instance's sender. */
    public OutboxStore(OutboxTables tables, OutboxSettings settings, String user) {
        this.tables = tables;
        this.parts = tables.parts;
        this.rows = tables.rows;
        this.log = tables.log;
        this.settings = settings;
        this.user = user;
        this.topic = query(connection -> senders(connection, "")).own().topic();
    }

    /** Returns the topic into which this instance sends. */
    public String topic() {
        return topic;
    }

    /** @param destination as the server has just named it; empty for no news */
    SenderList senders(Connection connection, String destination) throws SQLException {
        return SenderList.register(connection, parts.dialect(), settings, user, destination);
    }

    /** Returns the topics whose messages this instance may relay. */
    public List<String> relayable() {
        return query(connection -> senders(connection, "")).relayable();
    }

    /** Counts the due messages that this instance may relay. */
    public Lag lag() {
        return tables.lag(relayable());
    }

    /** Describes each other sender whose messages have been due for this long, and that nobody relays. */
    public List<HealthProblem> stranded(Duration age) {
        List<String> relayable = relayable();
        List<HealthProblem> found = new ArrayList<>();
        for (OutboxTables.SenderState each : tables.senders()) {
            if (!relayable.contains(each.topic()) && !each.isRelayed()) {
                Lag lag = tables.lag(List.of(each.topic()));
                if (lag.messages() > 0 && lag.age().compareTo(age) > 0) {
                    found.add(ProblemKind.OUTBOX_STRANDED
                            .at(
                                    each.topic(),
                                    "outbox: " + lag.messages() + " messages for " + each.describe()
                                            + " have waited for " + lag.age().toSeconds()
                                            + " s, and no running instance relays them")
                            .withRemedy(
                                    "start that server and an instance that logs in to it; only if the messages belong on this server, set outbox.adopt="
                                            + each.topic()));
                }
            }
        }
        return found;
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
