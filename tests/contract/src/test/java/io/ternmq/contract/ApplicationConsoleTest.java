package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.web.TernConsole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console inside an application. */
class ApplicationConsoleTest {

    private static final String TOKEN = "sixteen-characters";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path folder;

    private TernMQ open(String engine) {
        return switch (engine) {
            case "file" -> TernMQ.open("file:" + folder);
            case "mem" -> TernMQ.open("mem:");
            default ->
                DatabaseQueue.of(DatabaseKind.valueOf(engine), "console_").open();
        };
    }

    private HttpResponse<String> get(TernConsole console, String path, String token)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + console.url().getPort() + path));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "mem", "MARIADB"})
    void showsWhatTheApplicationDoesAndClosesWithItsQueue(String engine) throws IOException, InterruptedException {
        TernConsole console;
        try (TernMQ mq = open(engine)) {
            console = TernConsole.of(mq).port(FreePorts.take()).start();
            assertThat(console.url()).hasHost("127.0.0.1");
            mq.consumer("billing")
                    .on("orders", order -> {
                        throw new IllegalStateException("no stock");
                    })
                    .retry(Retry.classic().attempts(1))
                    .start();
            PatientSends.of(mq).send(Message.to("orders").body("two books"));

            assertThat(get(console, "/", "").body()).contains("TernMQ");
            await().atMost(Duration.ofSeconds(25)).untilAsserted(() -> {
                assertThat(get(console, "/api/v1/groups/billing", "").body())
                        .contains("\"members\":1", "\"deadLetters\":1");
                assertThat(get(console, "/api/v1/stats", "").body()).doesNotContain("\"sentMessages\":0");
            });
            assertThat(get(console, "/api/v1/topics/orders/messages", "").body())
                    .contains("two books");
            assertThat(get(console, "/api/v1/alerts/rules", "").body()).contains("dead-letters");
            assertThat(get(console, "/metrics", "").body()).contains("billing", "jvm_memory");
        }
        assertThatThrownBy(() -> get(console, "/", "")).isInstanceOf(IOException.class);
        assertThat(Path.of("ternmq-console")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "MARIADB"})
    void needsALoginBeyondLoopback(String engine) throws IOException, InterruptedException {
        try (TernMQ mq = open(engine)) {
            TernConsole.Builder builder = TernConsole.of(mq).host("0.0.0.0").port(0);
            TernConsole console = (engine.equals("file") ? builder : builder.directory(folder)).start();

            assertThat(get(console, "/api/v1/topics", "").statusCode()).isEqualTo(401);
            assertThat(get(console, "/api/v1/topics", TOKEN).statusCode()).isEqualTo(401);
            String generated = Files.readString(folder.resolve("http-token")).strip();
            assertThat(get(console, "/api/v1/topics", generated).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aGivenTokenIsNeededOnLoopbackToo() throws IOException, InterruptedException {
        try (TernMQ mq = open("mem")) {
            TernConsole console = TernConsole.of(mq).port(0).token(TOKEN).start();
            assertThat(get(console, "/api/v1/topics", "").statusCode()).isEqualTo(401);
            assertThat(get(console, "/api/v1/topics", TOKEN).statusCode()).isEqualTo(200);

            console.close();
            PatientSends.of(mq).send(Message.to("orders").body("the queue stays open"));
            TernConsole again = TernConsole.of(mq).port(0).start();
            assertThat(get(again, "/api/v1/topics", "").body()).contains("orders");
        }
    }

    @Test
    void mistakesAreNamed() throws IOException {
        try (TernMQ mq = open("mem");
                var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TernMQ remote = TernMQ.open("tern://127.0.0.1:" + taken.getLocalPort())) {
            assertThatThrownBy(
                            () -> TernConsole.of(mq).port(taken.getLocalPort()).start())
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining(":" + taken.getLocalPort());
            assertThatThrownBy(() -> TernConsole.of(mq).port(65_536)).hasMessageContaining("port: 65536");
            assertThatThrownBy(() -> TernConsole.of(mq).host("")).hasMessageContaining("host: ''");
            assertThatThrownBy(() -> TernConsole.of(mq).token("short")).hasMessageContaining("token: 5 characters");
            assertThatThrownBy(() -> TernConsole.start(remote)).hasMessageContaining("a server has its own console");
        }
    }
}
