package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
