package io.ternmq.server.problem;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.HttpApi;
import io.ternmq.server.Programs;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.StoreServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a server for a database on a {@link HangingDisk}. */
@Tag("slow")
class StoreServerDiskTest {
    /** Writes its port, and ends with its input. */
    static final class Server {
        private Server() {}

        public static void main(String[] args) throws IOException {
            StoreServer started = StoreServer.start(ServerFixture.settings(Path.of(args[0]), "store.url=" + args[1]));
            System.out.println(started.httpPorts().get(0));
            System.in.readAllBytes();
            Runtime.getRuntime().halt(0);
        }
    }

    @Test
    void itStaysUpWhileItsOwnDirectoryHangs(@TempDir Path folder) throws Exception {
        Programs.assumeInstalled("gcc");
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("hung_directory");
        Path data = folder.toRealPath().resolve("data");
        var disk = new HangingDisk(folder.resolve("control"), data);
        Path log = folder.resolve("server.log");
        Process server = new ProcessBuilder(disk.around(
                        ChildJvm.command("128m", ChildJvm.CLASS_PATH, Server.class.getName(), data.toString(), url)))
                .redirectError(log.toFile())
                .start();
        try {
            String port = new BufferedReader(new InputStreamReader(server.getInputStream(), US_ASCII)).readLine();
            assertThat(port).as(Files.readString(log)).isNotNull();
            var http = new HttpApi(Integer.parseInt(port), "");
            assertThat(http.text("GET", "health", "")).contains("\"up\"");

            disk.hang(HangingDisk.Calls.ALL);
            for (int i = 0; i < 6; i++) { // more than any pool of the server has threads
                var _ = http.client()
                        .sendAsync(get(http, "/api/v1/history?figure=lag"), HttpResponse.BodyHandlers.discarding());
            }
            // The server looks at its machine at most once a second.
            await().during(Duration.ofMillis(1_200))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> respond(http, "/api/v1/health").contains("\"up\""));
            assertThat(respond(http, "/api/v1/problems")).doesNotContain("writes-stalled");
            assertThat(respond(http, "/metrics")).contains("ternmq_");
            assertThat(disk.callsOfEventLoops()).isEmpty();
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static String respond(HttpApi http, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = http.client().send(get(http, path), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static HttpRequest get(HttpApi http, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.port() + path))
                .timeout(Duration.ofSeconds(20))
                .build();
    }
}
