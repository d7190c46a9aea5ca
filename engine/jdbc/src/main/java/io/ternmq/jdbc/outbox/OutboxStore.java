package io.ternmq.jdbc.outbox;

import io.ternmq.Lag;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.runtime.message.Awaiting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The outbox's tables, as one instance sees them: its own topic, and what waits for it. Thread-safe; the methods block. */
public final class OutboxStore {

    final OutboxParts parts;
    final OutboxSettings settings;
    final OutboxRows rows;
    final OutboxLog log;

    private final String user;
    private final Function<String, Lag> logLag;
    private final String topic;

    /**
     * Registers this instance's sender.
     *
     * @param logLag returns the lag of a topic's own group
     */
    public OutboxStore(OutboxParts parts, OutboxSettings settings, String user, Function<String, Lag> logLag) {
        this.parts = parts;
        this.settings = settings;
        this.user = user;
        this.logLag = logLag;
        this.rows = new OutboxRows(parts.dialect());
        this.log = new OutboxLog(parts.dialect(), parts.topics(), parts.consumers());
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

    /** Counts the due messages of the topics, wherever they wait. */
    public Lag lag(List<String> topics) {
        List<JdbcPartition> partitions = query(connection -> rows.partitions(connection, topics));
        // The log comes second, so that a message which moves there meanwhile is not missed.
        Lag lag = query(connection -> rows.lag(connection, partitions));
        return query(connection -> log.withBacklog(connection, partitions)).stream()
                .map(part -> NameEscaping.unescape(part.partition().topic()))
                .distinct()
                .map(logLag)
                .reduce(lag, Lag::plus);
    }

    /** Describes each other sender whose messages have been due for this long, and that nobody relays. */
    public List<HealthProblem> stranded(Duration age) {
        SenderList senders = query(connection -> senders(connection, ""));
        List<String> relayable = senders.relayable();
        List<String> held = query(connection -> parts.dialect()
                .query(connection, "SELECT name FROM tern_chore WHERE until > $now", row -> row.getString(1)));
        List<HealthProblem> found = new ArrayList<>();
        for (Sender each : senders.all()) {
            if (!relayable.contains(each.topic()) && !held.contains(OutboxLeases.name(senders.lease(each)))) {
                Lag lag = lag(List.of(each.topic()));
                if (lag.messages() > 0 && lag.age().compareTo(age) > 0) {
                    found.add(ProblemKind.OUTBOX_STRANDED
                            .at(
                                    each.topic(),
                                    "outbox: " + lag.messages() + " messages for " + each.describe()
                                            + " have waited for " + lag.age().toSeconds()
                                            + " s, and no running instance relays them")
                            .withRemedy("start an instance that reaches that server, or set outbox.adopt="
                                    + each.topic() + " to send them to this one"));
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
        return Awaiting.get(parts.querying().submit("reading the outbox", work));
    }
}
