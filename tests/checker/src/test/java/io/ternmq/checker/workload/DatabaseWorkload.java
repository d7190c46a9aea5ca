package io.ternmq.checker.workload;

import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.client.Subscriber;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The outbox and the idempotent consumer of {@code docs/learn/transactions.md}. Thread-safe. */
final class DatabaseWorkload {
    static final String PLACED = "placed";
    static final String BOOKED = "booked";

    private final String url;
    private final TernMQ mq;
    private final boolean isRelayed;

    @SuppressWarnings("ThreadLocalUsage") // a process has one instance
    private final ThreadLocal<Connection> connections = new ThreadLocal<>();

    /** @param isRelayed whether the messages go through an outbox. Some are then ordered, and some delayed */
    DatabaseWorkload(String url, TernMQ mq, boolean isRelayed) {
        this.isRelayed = isRelayed;
        this.url = url;
        this.mq = mq;
    }

    void createTables() throws SQLException {
        createTable(PLACED);
        createTable(BOOKED);
    }

    void createTable(String table) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS " + table + " (id VARCHAR(100))");
        }
    }

    void place(Actor actor) {
        place(actor, Topics.PLAIN, PLACED);
    }

    private Outgoing varied(Actor actor, Outgoing message) {
        if (!isRelayed) {
            return message;
        }
        return switch (actor.random.nextInt(4)) {
            case 0 -> message;
            case 1 -> message.after(Duration.ofMillis(1 + actor.random.nextInt(2_000)));
            default -> message.orderedBy(actor.name());
        };
    }

    /** Some transactions stay open for seconds, which must delay nobody else. */
    void place(Actor actor, String topic, String table) {
        Payload payload = actor.payload(Payload.Plan.SUCCEED);
        Outgoing message = varied(actor, Outgoing.of(topic, payload));
        Recorder.Call call = actor.recorder()
                .invoke(actor.operation(Type.JOINED_SEND)
                        .topic(topic)
                        .key(table)
                        .value(Time.micros(message.delay()))
                        .fields(actor.fieldsOf(message))
                        .id(payload.id()));
        Outcome ifThrown = Outcome.FAILED;
        try {
            Connection connection = connection();
            insert(connection, table, payload.id());
            mq.joining(connection).send(JavaClient.message(message));
            if (actor.random.nextInt(20) == 0) {
                Time.letPass(Duration.ofSeconds(4));
            }
            if (actor.random.nextInt(4) == 0) {
                connection.rollback();
                call.complete(Outcome.FAILED);
            } else {
                ifThrown = Outcome.UNKNOWN;
                connection.commit();
                call.complete(Outcome.OK);
            }
        } catch (SQLException | RuntimeException e) {
            discardConnection();
            call.complete(ifThrown, e);
        }
    }

    void book(Subscriber member) {
        mq.consumer(member.group())
                .on(member.topic(), message -> book(member, message))
                .concurrency(2)
                .invisible(JavaClient.LEASE)
                .retry(Retry.every(Duration.ofSeconds(1)).attempts(member.attempts()))
                .start();
    }

    private void book(Subscriber member, ReceivedMessage message) throws SQLException {
        try {
            Connection connection = connection();
            if (mq.once(message, connection)) {
                insert(connection, BOOKED, Payload.of(message.text()).id());
            }
            connection.commit();
        } catch (SQLException | RuntimeException e) {
            discardConnection();
            throw e;
        }
        var _ = member.handle(JavaClient.delivery(message, Time.nowMicros()));
    }

    List<AdminClient.Stored> rows(String table) throws SQLException {
        List<AdminClient.Stored> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT id FROM " + table)) {
            while (result.next()) {
                rows.add(new AdminClient.Stored(
                        new Payload(result.getString(1), Payload.Plan.SUCCEED).body(), "", -1, 0, Map.of()));
            }
        }
        return rows;
    }

    private static void insert(Connection connection, String table, String id) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
            insert.setString(1, id);
            insert.executeUpdate();
        }
    }

    private Connection connection() throws SQLException {
        if (connections.get() == null) {
            connections.set(DriverManager.getConnection(url));
            connections.get().setAutoCommit(false);
        }
        return connections.get();
    }

    /** As a pool does with a connection that failed. */
    private void discardConnection() {
        Connection broken = connections.get();
        connections.remove();
        try {
            if (broken != null) {
                broken.close();
            }
        } catch (SQLException e) {
            // it was broken already
        }
    }
}
