package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Health;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.UnsupportedException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the queue says about a database that it cannot rely on. */
class DatabaseSetupTest {

    private static final String NO_FSYNC = "database-without-fsync";

    static List<String> details(TernMQ mq, String kind) {
        return mq.admin().problems().stream()
                .filter(problem -> problem.kind().equals(kind))
                .map(Health.Problem::detail)
                .toList();
    }

    @Test
    @Tag("slow")
    void postgresqlWithoutSynchronousCommitsIsNamed() {
        try (DatabaseServer database = DatabaseServer.durable(DatabaseKind.POSTGRESQL);
                TernMQ durable = TernMQ.open(database.url());
                TernMQ asynchronous = TernMQ.open(database.url() + "&options=-c%20synchronous_commit=off")) {
            assertThat(details(durable, NO_FSYNC)).isEmpty();
            assertThat(details(asynchronous, NO_FSYNC))
                    .singleElement()
                    .asString()
                    .contains("synchronous_commit: off");
        }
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
