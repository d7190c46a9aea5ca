package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ternmq.fixtures.ManualSection;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.ServerFixture;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the opening examples that need a new server, a webhook or a database. */
class ManualCommandsTest {
    private static final String DATABASE = "jdbc:postgresql://localhost/shop?user=shop";

    @TempDir
    private Path directory;

    @Test
    void alertsExampleNotifiesTheWebhook() throws Exception {
        var notifications = new AtomicInteger();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/alerts", exchange -> {
            exchange.getRequestBody().readAllBytes();
            notifications.incrementAndGet();
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        webhook.start();
        try (var server = ServerFixture.start(directory)) {
            String address = "127.0.0.1:" + webhook.getAddress().getPort();
            DocumentedExample.run(
                    ManualSection.read("docs/operate/monitoring.md", "Alerts"),
                    server.address(),
                    Map.of("localhost:9000", address));
        } finally {
            webhook.stop(0);
        }
        assertThat(notifications).hasPositiveValue();
    }

    @Test
    void securityExampleAllowsOnlyTheGrantedTopic() throws Exception {
        try (var server = ServerFixture.start(directory.resolve("data"))) {
            DocumentedExample.run(
                    "docs/operate/security.md",
                    server.address(),
                    Map.of(
                            "admin.credentials", "'" + directory.resolve("admin") + "'",
                            "shop.credentials", "'" + directory.resolve("shop") + "'"));
        }
    }

    @Test
    void monitoringExamplePrintsHealthAndMetrics() throws Exception {
        try (var server = ServerFixture.start(directory)) {
            String http = "127.0.0.1:" + server.server().httpPorts().get(0);
            DocumentedExample.run("docs/operate/monitoring.md", server.address(), Map.of("localhost:8080", http));
        }
    }

    @Test
    void migratingExampleCopiesADatabaseQueue() throws Exception {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("migrating_example");
        try (var server = ServerFixture.start(directory)) {
            DocumentedExample.run(
                    "docs/learn/migrating.md",
                    server.address(),
                    Map.of(DATABASE, url, "localhost:9876", server.address()));
        }
    }

    @Test
    void databasesExampleDeliversOnlyTheCommittedMessage() throws Exception {
        ManualSection example = ManualSection.read("docs/operate/databases.md", "Example");
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("databases_example");
        Path source = Files.writeString(
                directory.resolve("DatabaseExample.java"), example.first("java").replace(DATABASE, url));
        Path output = directory.resolve("output");

        Process program = new ProcessBuilder(ChildJvm.command("128m", ChildJvm.CLASS_PATH, source.toString()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(program.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(program.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            program.destroyForcibly();
        }
        assertThat(Files.readAllLines(output))
                .filteredOn(line -> line.startsWith("received "))
                .isEqualTo(example.output());
    }
}
