package io.ternmq.jdbc.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Older schemas on PostgreSQL. {@code ReleasedDatabaseTest} migrates those with data, also on MariaDB. */
class UpgradeTest {

    private final DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
    private final List<String> handled = new CopyOnWriteArrayList<>();

    @Test
    void isRejectedUntilADbaHasRunTheScript() throws SQLException {
        database.execute("CREATE ROLE updated LOGIN", "CREATE SCHEMA updated");
        String dba = database.url() + "&currentSchema=updated";
        run(dba, String.join("\n\n", SchemaScripts.statements("postgresql", 1, "tern_")));
        run(
                dba,
                "GRANT USAGE ON SCHEMA updated TO updated;"
                        + " GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA updated TO updated");
        String shop = dba.replace("user=postgres", "user=updated");

        assertThatThrownBy(() -> TernMQ.open(shop))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll("permission denied", "schema postgresql --prefix tern_ --from 1");
        assertThat(version(dba)).isEqualTo(1);
        run(dba, PrintSchema.script("schema", "postgresql", "--from", "1"));
        consume(shop, "check", "second");
        consume(shop, "auto", "third");
        assertThat(version(dba)).isEqualTo(4);
        assertThat(handled).containsExactly("second", "third");
    }

    @Test
    void isUpdatedByAProcessThatMay() throws SQLException {
        database.execute("CREATE SCHEMA upgraded");
        String url = database.url() + "&currentSchema=upgraded";
        run(url, String.join("\n\n", SchemaScripts.statements("postgresql", 1, "tern_")));
        assertThatThrownBy(() -> TernMQ.at(url).set("schema", "check").open())
                .isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll("version 1", "(expected: 3)", "--from 1");
        consume(url, "auto", "first");
        assertThat(version(url)).isEqualTo(3);
        assertThat(handled).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theOwnerOfTheTablesMayUseThoseThatADbaAdds(int owned) throws SQLException {
        String name = "owner" + owned;
        database.execute("CREATE ROLE " + name + " LOGIN", "CREATE SCHEMA AUTHORIZATION " + name);
        String dba = database.url() + "&currentSchema=" + name;
        String shop = dba.replace("user=postgres", "user=" + name);
        for (int version = 1; version <= 3; version++) {
            run(
                    version <= owned ? shop : dba,
                    String.join("\n\n", SchemaScripts.statements("postgresql", version, "tern_")));
        }
        consume(shop, "check", "first");
        assertThat(handled).containsExactly("first");
    }

    private void consume(String url, String schema, String text) {
        try (TernMQ mq = TernMQ.at(url).set("schema", schema).open()) {
            mq.send(Message.to("news").body(text));
            mq.consumer("readers")
                    .on("news", message -> handled.add(message.text()))
                    .start();
            await().atMost(Duration.ofSeconds(25)).until(() -> handled.contains(text));
        }
    }

    private static void run(String url, String script) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(script);
        }
    }

    private static int version(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT max(number) FROM tern_version")) {
            row.next();
            return row.getInt(1);
        }
    }
}
