package io.ternmq.jdbc.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The printed script, unchanged, as a migration of Flyway and as a changelog of Liquibase. */
@Tag("soak")
class MigrationToolsTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, flyway", "MARIADB, flyway", "MYSQL, flyway",
        "POSTGRESQL, liquibase", "MARIADB, liquibase", "MYSQL, liquibase"
    })
    void theFirstVersionAndTheUpgradeRunAsMigrations(DatabaseKind kind, String tool) throws Exception {
        String url = DatabaseServer.shared(kind).createDatabase(tool);
        String family = kind.isPostgres() ? "postgresql" : "mysql";
        String upgrade = PrintSchema.script("schema", family, "--prefix", "old_", "--from", "1");
        String whole = PrintSchema.script("schema", family, "--prefix", "old_");
        migrate(tool, url, "V1__queue.sql", PrintSchema.script("schema", family));
        migrate(tool, url, "V2__old.sql", whole.substring(0, whole.indexOf("-- changeset ternmq:old_2-1 ")));
        assertThat(Queries.number(url, "SELECT max(number) FROM old_version")).isOne();
        migrate(tool, url, "V3__upgrade.sql", upgrade);

        for (String prefix : List.of("tern_", "old_")) {
            assertThat(Queries.number(url, "SELECT max(number) FROM " + prefix + "version"))
                    .isEqualTo(4);
            List<String> handled = new CopyOnWriteArrayList<>();
            try (TernMQ mq = TernMQ.at("jdbc:")
                    .using(new DriverManagerDataSource(url))
                    .set("prefix", prefix)
                    .set("schema", "check")
                    .open()) {
                mq.consumer("g")
                        .on("news", message -> handled.add(message.text()))
                        .start();
                mq.send(Message.to("news").body("plain"));
                mq.send(Message.to("news").body("delayed").delay(Duration.ofMillis(1)));
                await().atMost(Duration.ofMinutes(1)).until(() -> handled.size() == 2);
            }
        }
    }

    private void migrate(String tool, String url, String name, String script) throws Exception {
        Files.writeString(folder.resolve(name), script);
        if (tool.equals("flyway")) {
            Flyway.configure()
                    .dataSource(new DriverManagerDataSource(url))
                    .locations("filesystem:" + folder)
                    .load()
                    .migrate();
            return;
        }
        System.setProperty("liquibase.analytics.enabled", "false");
        try (Liquibase liquibase = new Liquibase(
                name, new DirectoryResourceAccessor(folder), new JdbcConnection(DriverManager.getConnection(url)))) {
            liquibase.update();
        }
    }
}
