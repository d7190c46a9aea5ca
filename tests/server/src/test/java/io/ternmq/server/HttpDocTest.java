package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.fixtures.ManualSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code docs/clients/http.md} tells people to type is typed here. */
class HttpDocTest {
    private static final Pattern EXAMPLE = Pattern.compile("```bash\\n(.*?)```", Pattern.DOTALL);
    /** Each answer must be a good one. */
    private static final String STRICT =
            "set -eu -o pipefail\ncurl() { command curl -sS --fail-with-body \"$@\"; echo; }\n";

    @TempDir
    private Path folder;

    @Test
    void theWorkerRetriesWithTheGroupsDelaysAndGivesUpOnMalformedMessages() throws Exception {
        Programs.assumeInstalled("python3");
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            int port = fixture.server().httpPorts().get(0);
            var api = new HttpApi(port, "");
            api.text("PUT", "groups/mailer", "{\"retriesMax\": 2, \"retryDelays\": [\"100ms\", \"300ms\"]}");
            for (String body : List.of("{\"to\": \"ann@down.example\"}", "{}", "{\"to\": \"bob@example.com\"}")) {
                api.text("POST", "topics/mails/messages", "{\"body\": " + body + "}");
            }
            String program = ManualSection.read("docs/clients/http.md", "A worker with retries")
                    .first("python");
            Path output = folder.resolve("output");
            var builder = new ProcessBuilder("python3", "-c", program.replace("localhost:8080", "127.0.0.1:" + port));
            builder.environment().put("no_proxy", "*");
            Process worker = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
                    assertThat(api.get("dead-letters/plan?group=mailer").findValuesAsText("error"))
                            .containsExactly("ConnectionError('the mail server does not respond')", "KeyError('to')");
                    assertThat(Files.readAllLines(output))
                            .containsExactlyInAnyOrder(
                                    "mailed bob@example.com",
                                    "attempt 1 failed",
                                    "attempt 2 failed",
                                    "attempt 3 failed");
                });
            } finally {
                worker.destroy();
            }
            JsonNode dead =
                    api.get("groups/mailer/dead-letters?error=Connection").at("/items/0/message");
            assertThat(Duration.between(
                            Instant.parse(dead.get("sent").asText()),
                            Instant.parse(dead.get("stored").asText())))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(400));
        }
    }

    @Test
    void theExamplesWorkAsTheyStandThere() throws IOException, InterruptedException {
        Programs.assumeInstalled("curl");
        String page = Files.readString(Path.of("..", "..", "docs", "clients", "http.md"));
        String script =
                EXAMPLE.matcher(page).results().map(example -> example.group(1)).collect(Collectors.joining("\n"));
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            String port = fixture.server().httpPorts().get(0).toString();
            Process shell = new ProcessBuilder(
                            "bash", "-c", STRICT + script.replace("localhost:8080", "127.0.0.1:" + port))
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("output").toFile())
                    .start();
            assertThat(shell.waitFor(1, TimeUnit.MINUTES)).isTrue();
            String output = Files.readString(folder.resolve("output"));
            assertThat(shell.exitValue()).as(output).isZero();
            assertThat(output).contains("two books", "rocketmq_consumer_lag_messages", "\"status\":\"up\"");
        }
    }
}
