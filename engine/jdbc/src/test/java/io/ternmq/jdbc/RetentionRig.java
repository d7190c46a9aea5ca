package io.ternmq.jdbc;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.retention.RetentionLease;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Runs a queue's retention by hand. The database's clock cannot be set, so the stored times move instead. */
final class RetentionRig implements AutoCloseable {
    static final Duration WEEK = Duration.ofDays(7);

    /** A little more than the time for which a log table receives messages. */
    private static final Duration STEP = Duration.ofHours(29);

    final String url;
    final Dialect dialect;
    private final String prefix;
    private final Session session;
    private final Session background;
    private JdbcRetention retention;

    RetentionRig(DatabaseKind kind, String prefix) {
        this.url = DatabaseServer.shared(kind).url();
        this.prefix = prefix;
        this.dialect = kind.isPostgres() ? new PostgresDialect(prefix) : MySqlDialect.of(prefix);
        this.session = Sessions.dedicated("test", () -> DriverManager.getConnection(url), dialect, System::nanoTime);
        this.background = Sessions.dedicated("turn", () -> DriverManager.getConnection(url), dialect, System::nanoTime);
        this.retention = newProcess();
    }

    private JdbcRetention newProcess() {
        return new JdbcRetention(new RetentionRows(dialect, WEEK), !dialect.isMySql(), System::nanoTime);
    }

    TernMQ open() {
        return TernMQ.at(url).set("prefix", prefix).set("beat", "1s").open();
    }

    TernMQ open(String setting, String value) {
        return TernMQ.at(url)
                .set("prefix", prefix)
                .set("beat", "1s")
                .set(setting, value)
                .open();
    }

    /** Takes one turn, as an application without retention settings. */
    void turn() {
        turn(true);
    }

    /** @param knowsTime false for a server without retention settings */
    void turn(boolean knowsTime) {
        update("UPDATE tern_chore SET until = 0 WHERE name = ?", RetentionLease.NAME);
        var lease = new RetentionLease(new RetentionRows(dialect, WEEK), "test", Map.of(), knowsTime);
        CompletableFuture.runAsync(() -> retention.enforce(lease, session, background), background::execute)
                .join();
    }

    /** Does what the holder of the lease does at each heartbeat while a topic is blocked. */
    void recount() {
        var lease = new RetentionLease(new RetentionRows(dialect, WEEK), "test", Map.of(), true);
        CompletableFuture.runAsync(() -> retention.recount(lease, background), background::execute)
                .join();
    }

    /** Lets at least this many days pass, with a turn whenever a log table is due. */
    void pass(int days) {
        for (long hours = 0; hours < days * 24L; hours += STEP.toHours()) {
            age(STEP);
            turn();
        }
    }

    void age(Duration time) {
        update("UPDATE tern_logs SET began = began - ?", time.toMillis());
        update("UPDATE tern_once SET since = since - ?", time.toMillis());
        for (int table = 0; table < Dialect.LOG_TABLES; table++) {
            update("UPDATE " + Dialect.logTable(table) + " SET stored_at = stored_at - ?", time.toMillis());
        }
        // these remember times too
        update("DELETE FROM tern_entry WHERE space = 'retention-overdue'");
        retention = newProcess();
    }

    int update(String statement, Object... values) {
        return call(connection -> dialect.update(connection, statement, values));
    }

    long number(String select) {
        return call(connection -> dialect.number(connection, select).orElseThrow());
    }

    long rows(String topic) {
        return number("SELECT count(*) FROM tern_messages WHERE topic = '" + topic + "'");
    }

    <T> T call(Session.Work<T> work) {
        return session.submit("testing", work).join();
    }

    @Override
    public void close() {
        Session.closeAll(session, background);
    }
}
