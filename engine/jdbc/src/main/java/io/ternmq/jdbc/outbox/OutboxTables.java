package io.ternmq.jdbc.outbox;

import io.ternmq.Admin;
import io.ternmq.Lag;
import io.ternmq.OutboxMessages;
import io.ternmq.ReceivedMessage;
import io.ternmq.TopicDescription;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.state.ProcessIds;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.runtime.message.Awaiting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** What waits in an outbox's tables, for all applications that share them. Thread-safe; the methods block. */
public final class OutboxTables {

    final OutboxParts parts;
    final OutboxRows rows;
    final OutboxLog log;
    final Admin admin;

    /**
     * The instances that send into one topic of the tables.
     *
     * @param address empty if only release 0.3 has used the topic, which does not record it
     * @param user empty without credentials
     * @param isRelayed whether an instance holds the lease to relay the topic
     */
    public record SenderState(String topic, String address, String user, boolean isRelayed) {
        public String describe() {
            return address.isEmpty()
                    ? "the outbox.name '" + topic + "' of release 0.3"
                    : address + (user.isEmpty() ? "" : " as the user '" + user + "'");
        }
    }

    /** @param admin of the database queue in the tables */
    public OutboxTables(OutboxParts parts, Admin admin) {
        this.parts = parts;
        this.admin = admin;
        this.rows = new OutboxRows(parts.dialect(), parts.nanoTime());
        this.log = new OutboxLog(parts.dialect(), parts.topics(), parts.consumers());
    }

    /** Lists the senders, oldest first, and then the topics that only release 0.3 has used. */
    public List<SenderState> senders() {
        List<Sender> all = query(connection -> SenderList.read(connection, parts.dialect()));
        List<String> leases = names("SELECT name FROM tern_chore WHERE until > $now");
        List<SenderState> states = new ArrayList<>();
        for (Sender each : all) {
            boolean isRelayed = leases.contains(OutboxLeases.name(SenderList.lease(all, each)));
            states.add(new SenderState(each.topic(), each.address(), each.user(), isRelayed));
        }
        // An outbox creates its dead-letter topic at once. That tells its topic from those of a queue in the same
        // tables.
        List<String> topics = names("SELECT name FROM tern_topic ORDER BY id").stream()
                .map(NameEscaping::unescape)
                .toList();
        for (String topic : topics) {
            if (topics.contains(admin.deadLetterTopic(topic))
                    && all.stream().noneMatch(each -> each.topic().equals(topic))) {
                states.add(new SenderState(topic, "", "", leases.contains(OutboxLeases.name(topic))));
            }
        }
        return states;
    }

    /** Reports the instances of release 0.3, which would relay the same messages out of order. */
    public List<HealthProblem> unsupportedProcesses() {
        return query(connection -> ProcessIds.problems(connection, parts.dialect()));
    }

    private List<String> names(String select) {
        return query(connection -> parts.dialect().query(connection, select, row -> row.getString(1)));
    }

    /** Counts the due messages of the topics, wherever they wait. */
    public Lag lag(List<String> topics) {
        List<JdbcPartition> partitions = query(connection -> {
            parts.topics().restoreIfEmptied(connection);
            return rows.partitions(connection, topics);
        });
        // The log comes second, so that a message which moves there meanwhile is not missed.
        Lag lag = query(connection -> rows.lag(connection, partitions));
        return query(connection -> log.withBacklog(connection, partitions)).stream()
                .map(part -> NameEscaping.unescape(part.partition().topic()))
                .distinct()
                .map(topic -> admin.lag(topic, topic))
                .reduce(lag, Lag::plus);
    }

    public long rejectedCount(String topic) {
        return admin.deadLetters(topic).unresolved();
    }

    public long delayedCount(String topic) {
        return admin.topic(topic).map(TopicDescription::waiting).orElse(0L);
    }

    /** @param topics called for each operation */
    public OutboxMessages messages(Supplier<List<String>> topics, Function<StoredMessage, ReceivedMessage> view) {
        return new OutboxOperations(this, topics, view);
    }

    /** By the database's clock, which decides what is due. */
    Instant now() {
        return Instant.ofEpochMilli(query(connection -> parts.dialect().number(connection, "SELECT $now"))
                .orElseThrow());
    }

    <T> T query(Session.Work<T> work) {
        return Awaiting.get(parts.querying().submit("reading the outbox", work));
    }
}
