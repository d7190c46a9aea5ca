package io.ternmq.jdbc.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A schema of the version before, on PostgreSQL. */
class UpgradeTest {

    private final DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
    private final List<String> handled = new CopyOnWriteArrayList<>();

    @Test
    void worksAsItIsUntilADbaHasRunTheScriptAndGoesOnWhereItWas() throws SQLException {
        database.execute("CREATE ROLE updated LOGIN", "CREATE SCHEMA updated");
        String dba = database.url() + "&currentSchema=updated";
        run(dba, String.join("\n\n", SchemaScripts.statements("postgresql", 1, "tern_")));
        run(
                dba,
                "GRANT USAGE ON SCHEMA updated TO updated;"
                        + " GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA updated TO updated");
        String shop = dba.replace("user=postgres", "user=updated");

        consume(shop, "auto", "first");
        assertThat(version(dba)).isEqualTo(1);
        run(dba, PrintSchema.script("schema", "postgresql", "--from", "1"));
        consume(shop, "check", "second");
        consume(shop, "auto", "third");
        assertThat(version(dba)).isEqualTo(3);
        assertThat(handled).containsExactly("first", "second", "third");
    }

    @Test
    void isUpdatedByAProcessThatMay() throws SQLException {
        database.execute("CREATE SCHEMA upgraded");
        String url = database.url() + "&currentSchema=upgraded";
        run(url, String.join("\n\n", SchemaScripts.statements("postgresql", 1, "tern_")));
        consume(url, "check", "first");
        consume(url, "auto", "second");
        assertThat(version(url)).isEqualTo(3);
        assertThat(handled).containsExactly("first", "second");
    }

    @Test
    void version2RejectsNewFeaturesWithTheCommandThatUpgradesIt() throws SQLException {
        database.execute("CREATE SCHEMA second");
        String url = database.url() + "&currentSchema=second";
        for (int version = 1; version <= 2; version++) {
            run(url, String.join("\n\n", SchemaScripts.statements("postgresql", version, "tern_")));
        }
        Map<String, String> window = Map.of("deduplication.window", "1m");

        try (TernMQ old = TernMQ.at(url).set("schema", "check").open()) {
            old.send(Message.to("news").lane("blue").body("first"));
            assertThatThrownBy(() -> old.admin().putTopic("news", 8, window))
                    .isInstanceOf(UnsupportedException.class)
                    .hasMessageContaining("tern schema postgresql --prefix tern_ --from 2");
        }
        consume(url, "check", "second");
        try (TernMQ upgraded = TernMQ.open(url)) {
            upgraded.admin().putTopic("news", 8, window);
        }
        consume(url, "check", "third");

        assertThat(handled).containsExactlyInAnyOrder("first", "second", "third");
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

    @Test
    void aProcessThatStartedOnVersion2GetsRetriesAndPreventsNewFeatures() throws SQLException {
        database.execute("CREATE SCHEMA behind");
        String url = database.url() + "&currentSchema=behind";
        for (int version = 1; version <= 2; version++) {
            run(url, String.join("\n\n", SchemaScripts.statements("postgresql", version, "tern_")));
        }
        Map<String, String> window = Map.of("deduplication.window", "1m");

        try (TernMQ old = TernMQ.at(url).set("schema", "check").open();
                Receiver readers = old.receiver("readers", "news").open()) {
            old.send(Message.to("news").id("failed").body("first"));
            receive(readers).deadLetter();
            EngineMQ.engineOf(old).serverAdmin().deadLetters().retry("readers", "failed", MessageAdmin.Edit.NONE);
            assertThat(receive(readers).message().text()).isEqualTo("first");

            try (TernMQ upgraded = TernMQ.open(url)) {
                old.consumer("tagged")
                        .on("news", Filter.tags("sport"), message -> {})
                        .start();
                assertThatThrownBy(() -> upgraded.consumer("tagged")
                                .on("news", Filter.tags("weather"), message -> {})
                                .start())
                        .isInstanceOf(UnsupportedException.class)
                        .hasMessageContaining("different filters in one group");
                assertThatThrownBy(() -> upgraded.admin().putTopic("other", 8, window))
                        .isInstanceOf(UnsupportedException.class)
                        .hasMessageContaining("or restart it");
                assertThatThrownBy(() -> upgraded.consumer("blues")
                                .lane("blue")
                                .on("news", message -> {})
                                .start())
                        .isInstanceOf(UnsupportedException.class)
                        .hasMessageContaining("or restart it");
            }
        }
        try (TernMQ restarted = TernMQ.open(url);
                Receiver readers = restarted.receiver("restarted", "news").open()) {
            assertThat(receive(readers).message().text()).isEqualTo("first");
            restarted.admin().putTopic("other", 8, window);
        }
    }

    private static Lease receive(Receiver receiver) {
        return await().atMost(Duration.ofMinutes(1))
                .until(() -> receiver.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(1)), got -> !got.isEmpty())
                .get(0);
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
