package io.ternmq.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds {@code examples/quarkus} in a copy of the checkout, as the manual says, and runs it. */
@Tag("soak")
class QuarkusExampleTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    @TempDir
    private Path copy;

    @Test
    void onlyTheOrderThatWasCommittedIsSentAndShipped() throws Exception {
        build();
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("quarkus");
        Path output = copy.resolve("shop.log");
        Process shop = start(
                output,
                System.getProperty("java.home") + "/bin/java",
                "-Dquarkus.datasource.jdbc.url=" + url,
                "-jar",
                "examples/quarkus/target/quarkus-app/quarkus-run.jar",
                "an-id-that-is-too-long",
                "42");
        try {
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(Files.readString(output)).contains("shipped 42"));
            shop.destroy();
            assertThat(shop.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            shop.destroyForcibly();
        }

        assertThat(Files.readString(output))
                .contains("not placed an-id-that-is-too-long")
                .doesNotContain("Exception");
        try (TernMQ mq = TernMQ.open(url)) {
            assertThat(mq.admin().topic("orders").orElseThrow().messages()).isOne();
            assertThat(mq.admin().lag("shipping", "orders").messages()).isZero();
        }
    }

    private void build() throws IOException, InterruptedException {
        Path log = copy.resolve("build.log");
        Process build = start(
                log,
                "bash",
                "-ec",
                "(cd \"$0\" && git ls-files -zco --exclude-standard | tar -c --null --ignore-failed-read -T -) | tar -x\n"
                        + "mvn -B -ntp -q -Pquarkus -Drun-only -pl examples/quarkus -am package",
                ROOT.toString());
        assertThat(build.waitFor()).as(Files.readString(log)).isZero();
    }

    private Process start(Path output, String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(copy.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }
}
