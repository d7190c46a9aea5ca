package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernTemplate;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** What is left of rows and messages when a process is killed in the middle of its transactions: the table in the documentation says the same. */
@Tag("soak")
class ProcessDeathTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private static void kill(List<String> settings) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                DyingShop.class.getName()));
        command.addAll(settings);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = process.inputReader()) {
            List<String> said = new ArrayList<>();
            while (!said.contains(DyingShop.STUCK)) {
                String line = output.readLine();
                assertThat(line).as("after %s", said).isNotNull();
                said.add(line);
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static List<String> sales(TernMQ queue) {
        try (var reader = queue.reader(DyingShop.TOPIC).open()) {
            return reader.read(10, Duration.ofSeconds(1)).stream()
                    .map(ReceivedMessage::text)
                    .toList();
        }
    }

    @Test
    void rowsAndMessagesMatchTheGuaranteesOfTheSendMode(@TempDir Path folder) throws Exception {
        List<String> settings = Stream.of(
                        "database="
                                + DatabaseServer.shared(DatabaseKind.POSTGRESQL).url(),
                        "spring.main.web-application-type=none",
                        "spring.application.name=dying-shop",
                        "ternmq.address=jdbc:",
                        "ternmq.settings.prefix=dying_",
                        "ternmq.connections.relayed.address=file:" + folder.resolve("relayed"),
                        "ternmq.connections.relayed.transactions=outbox",
                        "ternmq.connections.relayed.settings.outbox.beat=1s",
                        "ternmq.connections.other.address=file:" + folder.resolve("other"),
                        "ternmq.connections.other.settings.transaction.timeout=100ms")
                .map(setting -> "--" + setting)
                .toList();
        kill(settings);
        try (ConfigurableApplicationContext restarted =
                SpringApplication.run(DyingShop.class, settings.toArray(String[]::new))) {
            assertThat(restarted.getBean(JdbcTemplate.class).queryForList("SELECT id FROM dying_sale", String.class))
                    .containsExactlyInAnyOrder(
                            "joined with commit",
                            "outbox with commit",
                            "after-commit with commit",
                            "prepared with commit",
                            "immediate with commit");
            assertThat(sales(restarted.getBean(TernTemplate.class).queue())).containsExactly("joined with commit");
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(sales(restarted.getBean("relayedTernMQ", TernMQ.class)))
                            .containsOnly("outbox with commit"));
            TernMQ other = restarted.getBean("otherTernMQ", TernMQ.class);
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(sales(other))
                            .containsExactlyInAnyOrder(
                                    "prepared with commit", "immediate without commit", "immediate with commit"));
            assertThat(restarted.getBean(DyingShop.class).asked)
                    .contains("prepared with commit", "prepared without commit");
        }
    }
}
