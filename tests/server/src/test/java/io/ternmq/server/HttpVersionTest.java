package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which version of HTTP a client gets. */
class HttpVersionTest {
    private static final int BODY_BYTES = 100_000;

    @TempDir
    private Path folder;

    @Test
    void everyPortSpeaksHttp1And2EncryptedOrNot() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder)) {
            String path = "://127.0.0.1:" + fixture.server().httpPorts().get(0) + "/api/v1/topics/orders/messages";
            assertThat(curl("--http1.1", "http" + path)).isEqualTo("201 1.1");
            assertThat(curl("--http2", "http" + path)).isEqualTo("201 2");
            assertThat(curl("--http2-prior-knowledge", "http" + path)).isEqualTo("201 2");
            assertThat(curl("--http2", "https" + path)).isEqualTo("201 2");
            assertThat(curl("--http1.1", "https" + path)).isEqualTo("201 1.1");
        }
    }

    /** Sends a message. */
    private static String curl(String version, String url) throws IOException, InterruptedException {
        Process curl = new ProcessBuilder(
                        Programs.assumeInstalled("curl"),
                        "-sk",
                        version,
                        "-o",
                        "/dev/null",
                        "-w",
                        "%{http_code} %{http_version}",
                        "-d",
                        "x".repeat(BODY_BYTES),
                        url)
                .redirectErrorStream(true)
                .start();
        String output = new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(curl.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return output;
    }
}
