package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.jdbc.schema.PrintSchema;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernTemplate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** The first start on an empty database whose schema Flyway or Liquibase manages. */
@Tag("soak")
class MigrationToolsTest {

    /** It asks for the queue before anything else that depends on the database. */
    @SpringBootConfiguration
    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.modulith.events.config.EventExternalizationAutoConfiguration",
                "org.springframework.modulith.events.config.EventPublicationAutoConfiguration",
                "org.springframework.modulith.events.jdbc.JdbcEventPublicationAutoConfiguration"
            })
    static class Application {

        Application(TernTemplate messages) {
            messages.send("started", "x");
        }
    }

    @TempDir
    private Path migrations;

    @ParameterizedTest
    @CsvSource({"flyway, auto", "flyway, check", "liquibase, auto", "liquibase, check"})
    void theQueueOpensAfterTheMigrations(String tool, String schema) throws IOException {
        DatabaseServer server = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        String database = tool + "_" + schema + "_" + Math.abs((long) migrations.hashCode());
        server.execute("CREATE DATABASE " + database);
        String queueTables =
                schema.equals("check") ? PrintSchema.script("schema", "postgresql") : "-- liquibase formatted sql\n";
        Path script = Files.writeString(
                migrations.resolve("V1__init.sql"),
                queueTables + "\n-- changeset shop:1\nCREATE TABLE book (id int);\n");

        try (ConfigurableApplicationContext application = SpringApplication.run(
                Application.class,
                "--spring.main.web-application-type=none",
                "--spring.datasource.url=" + server.url().replace("/postgres?", "/" + database + "?"),
                "--spring.datasource.hikari.auto-commit=false",
                "--spring.datasource.hikari.maximum-pool-size=3",
                "--spring." + tool + ".enabled=true",
                "--spring.flyway.locations=filesystem:" + migrations,
                "--spring.liquibase.change-log=" + script.toUri(),
                "--spring.liquibase.analytics-enabled=false",
                "--ternmq.address=jdbc:",
                "--ternmq.settings.schema=" + schema)) {
            assertThat(application.getBean(JdbcTemplate.class).queryForObject("SELECT count(*) FROM book", Long.class))
                    .isZero();
            assertThat(application.getBean(TernTemplate.class).queue().admin().topics())
                    .containsExactly("started");
        }
    }
}
