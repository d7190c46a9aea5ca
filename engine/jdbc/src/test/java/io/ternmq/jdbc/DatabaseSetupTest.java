package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.UnsupportedException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the queue says about a database that it cannot rely on. */
class DatabaseSetupTest {

    private static final String NO_FSYNC = "database-without-fsync";

    static List<String> details(TernMQ mq, String kind) {
        return mq.admin().problems().stream()
                .filter(problem -> problem.kind().equals(kind))
                .map(Health.Problem::detail)
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "PGBOUNCER"})
    @Tag("slow")
    void everyWriteTurnsSynchronousCommitsOn(DatabaseKind kind) throws SQLException {
        try (DatabaseServer database = DatabaseServer.own(kind)) {
            String url = database.url();
            TernMQ.open(url).close();
            database.execute("ALTER SYSTEM SET synchronous_commit = off", "SELECT pg_reload_conf()", """
                    CREATE TABLE late (name TEXT);
                    CREATE FUNCTION note_late() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                      INSERT INTO late SELECT TG_TABLE_NAME WHERE current_setting('synchronous_commit') = 'off';
                      RETURN NULL;
                    END $$;
                    DO $$ DECLARE t TEXT; BEGIN
                      FOR t IN SELECT tablename FROM pg_tables WHERE tablename LIKE 'tern%' LOOP
                        EXECUTE format('CREATE TRIGGER late AFTER INSERT OR UPDATE OR DELETE ON %I'
                          || ' FOR EACH ROW EXECUTE FUNCTION note_late()', t);
                      END LOOP;
                    END $$""");
            List<String> handled = new CopyOnWriteArrayList<>();

            try (Connection own = DriverManager.getConnection(url)) {
                await().until(() -> column(own, "SHOW synchronous_commit").contains("off"));
                try (TernMQ mq = TernMQ.open(url)) {
                    mq.consumer("billing")
                            .on("orders", order -> handled.add(order.text()))
                            .start();
                    mq.send(Message.to("orders").body("plain"));
                    mq.send(Message.to("orders").body("delayed").delay(Duration.ofMillis(100)));
                    own.setAutoCommit(false);
                    mq.joining(own).send(Message.to("orders").body("joined"));
                    own.commit();
                    await().atMost(Duration.ofMinutes(1)).until(() -> handled.size() == 3);
                    assertThat(details(mq, NO_FSYNC)).noneMatch(detail -> detail.contains("synchronous_commit"));
                }

                assertThat(column(own, "SELECT name FROM late")).isEmpty();
                assertThat(column(own, "SHOW synchronous_commit")).containsExactly("off");
            }
        }
    }

    private static List<String> column(Connection connection, String select) throws SQLException {
        return Statements.rows(connection, select, row -> row.getString(1));
    }

    @Test
    void aDatabaseWithoutFsyncIsNamedButHealthy() {
        try (TernMQ mq = at(new SqlProxy(
                        DatabaseServer.shared(DatabaseKind.POSTGRESQL).url()))
                .open()) {
            assertThat(details(mq, NO_FSYNC)).singleElement().asString().contains("fsync: off (expected: on)");
            assertThat(mq.admin().health().status()).isEqualTo(Health.Status.UP);
        }
    }

    @Test
    void theNoticeFollowsMySqlsSettings() {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.MYSQL);
        try (TernMQ mq = TernMQ.at(database.url()).set("prefix", "setup_").open()) {
            assertThat(details(mq, NO_FSYNC)).singleElement().asString().contains("innodb_flush_log_at_trx_commit: 2");
            database.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
            assertThat(details(mq, NO_FSYNC)).singleElement().asString().contains("sync_binlog: 0");
            database.execute("SET GLOBAL sync_binlog = 1");
            assertThat(details(mq, NO_FSYNC)).isEmpty();
        } finally {
            database.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 2, GLOBAL sync_binlog = 0");
        }
    }

    @Test
    void tiDbIsNamedAsTheCauseOfAFailedStartButPreventsNone() {
        SqlProxy tiDb = new SqlProxy(DatabaseServer.shared(DatabaseKind.MARIADB).url())
                .replacing("VERSION()", "'8.0.11-TiDB-v8.5.0'");

        assertThatThrownBy(() -> at(tiDb).set("schema", "check").open())
                .isInstanceOf(UnsupportedException.class)
                .hasMessageContainingAll("8.0.11-TiDB-v8.5.0", "TiDB is not supported");
        try (TernMQ mq = at(tiDb).open()) {
            assertThat(details(mq, "database-unsupported"))
                    .singleElement()
                    .asString()
                    .contains("TiDB");
        }
    }

    private static TernMQBuilder at(SqlProxy proxy) {
        return TernMQ.at("jdbc:").using(proxy.dataSource()).set("prefix", "setup_");
    }
}
