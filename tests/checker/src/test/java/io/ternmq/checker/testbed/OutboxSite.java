package io.ternmq.checker.testbed;

import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.history.HistoryReader;
import io.ternmq.checker.history.Type;
import io.ternmq.jdbc.server.DatabaseKind;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What surrounds applications with an outbox: their database, and a second application that shares its tables but has a
 * server of its own. Only a failover hits these machines. Thread-safe.
 */
public final class OutboxSite {

    private final Testbed testbed;
    private final Version current;
    private final Senders senders;
    private final Dialect dialect;
    private final Machine otherServer;
    private final Machine otherApplication;
    private final Machine outdated;
    private final String url;
    private volatile Machine database;

    /** It runs only during a failover. */
    private volatile Machine standby;

    /** The programs that only send. Each method returns the main class and its arguments. */
    public interface Senders {
        List<String> secondApplication(String address, String url);

        List<String> withWrongSecret(String address, String url);
    }

    public OutboxSite(Testbed testbed, DatabaseKind kind, Version current, Senders senders) {
        this.testbed = testbed;
        this.current = current;
        this.senders = senders;
        dialect = kind == DatabaseKind.POSTGRESQL ? new PostgresDialect() : new MySqlDialect(kind, testbed);
        database = testbed.add("database", 21);
        otherServer = testbed.add("payrollserver", 22);
        otherApplication = testbed.add("payroll", 23);
        outdated = testbed.add("app3", 24);
        standby = testbed.add("standby", 25);
        url = dialect.applicationUrl(List.of(database, standby));
    }

    public String url() {
        return url;
    }

    public void start() {
        dialect.create(database);
    }

    /** Replaces the database with a standby that lacks the commits of this time. */
    public void failOver(Duration unreplicated) {
        Machine promoted = standby;
        promoted.expectExits();
        dialect.follow(promoted, database);
        Network.Cut cut = DatabaseTarget.losePrimary(testbed, dialect, database, promoted, unreplicated);
        Sql.insist(promoted, "promote", () -> dialect.promote(promoted));
        cut.heal();
        standby = database;
        database = promoted;
    }

    /** Call it once. */
    public void startSecondApplication() {
        otherServer.install(current.tern(
                "server", "--data", otherServer.data(), "--host", otherServer.address(), "--port", ServerTarget.PORT));
        otherServer.release();
        String address = "tern://" + ServerTarget.brokerAddress(otherServer);
        otherApplication.install(Applications.java(testbed, current, senders.secondApplication(address, url())));
        otherApplication.release();
    }

    /** Returns once a third instance of the application has started, committed some orders and closed. */
    public void runWithWrongSecret(ServerTarget servers) {
        List<String> program = senders.withWrongSecret("tern://" + servers.address(), url());
        if (outdated.execute(Applications.java(testbed, current, program)).isEmpty()) {
            throw new IllegalStateException("the instance with the wrong secret failed; see " + outdated + ".log");
        }
    }

    /** Starts an application that is held down, and waits until it runs all its workloads. */
    public void startOn(ServerTarget servers, Machine application, Version version) {
        var history = new HistoryReader(testbed.output());
        long before = starts(history, application);
        servers.installApplication(application, version);
        application.release();
        Testbed.insist("restart " + application, () -> starts(history, application) > before);
    }

    private static long starts(HistoryReader history, Machine application) {
        return history.read().stream(Type.STARTED)
                .filter(start -> start.actor().equals(application.name()))
                .count();
    }

    public void setWritable(ServerTarget servers, String topic, boolean isWritable) {
        try (TernMQ mq = new JavaClient("tern://" + servers.address(), builder -> {}, servers.login(), null).api()) {
            Testbed.insist("change the topic " + topic, () -> {
                try {
                    var _ = mq.admin().configureTopic(topic, settings -> settings.writable(isWritable));
                    return true;
                } catch (TernMQException e) {
                    return false;
                }
            });
        }
    }

    /** Waits until a relay has taken a row. */
    public void awaitTakenRow() {
        awaitCount("see a row that the relay has taken", "half IS NOT NULL", true);
    }

    /** Returns the key of the newest row. */
    public long newestRow() {
        return number("SELECT max(seq) FROM tern_outbox_waiting").orElseThrow();
    }

    /** Waits until the release has picked up all rows up to this one. */
    public void awaitPickedUp(long seq) {
        awaitCount("see the release pick up the rows of the newer version", "seq <= " + seq, false);
    }

    private void awaitCount(String description, String condition, boolean hasAny) {
        Testbed.insist(
                description,
                () -> number("SELECT count(*) FROM tern_outbox_waiting WHERE " + condition)
                        .filter(count -> count > 0 == hasAny)
                        .isPresent());
    }

    private Optional<Long> number(String select) {
        try {
            String value = Sql.run(url(), select).get(0);
            return Optional.of(value == null ? 0 : Long.parseLong(value));
        } catch (SQLException e) {
            database.note(e.toString());
            return Optional.empty();
        }
    }
}
