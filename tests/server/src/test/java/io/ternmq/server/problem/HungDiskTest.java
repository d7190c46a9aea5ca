package io.ternmq.server.problem;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.HttpApi;
import io.ternmq.server.PatientClient;
import io.ternmq.server.Programs;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.TernServer;
import io.ternmq.server.problem.HangingDisk.Calls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.SystemEpochClock;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a server on a {@link HangingDisk}. Every test also fails if an event loop has touched the data directory. */
@Tag("slow")
@Execution(ExecutionMode.SAME_THREAD)
class HungDiskTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** More than any pool of the server has threads. */
    private static final int CLIENT_COUNT = 6;

    private static HangingDisk disk;
    private static Process server;
    private static HttpApi http;
    private static TernMQ mq;
    private static PacedClients everyProtocol;

    /** Writes its ports, moves its clock ahead by a second for each byte of its input, and ends with that input. */
    static final class Server {
        private Server() {}

        public static void main(String[] args) throws IOException {
            var aheadMs = new AtomicLong();
            TernServer started = ServerFixture.start(
                            Path.of(args[0]), () -> SystemEpochClock.INSTANCE.time() + aheadMs.get())
                    .server();
            System.out.println(started.brokerPort() + " " + started.httpPorts().get(0) + " " + started.kafkaPort() + " "
                    + started.mqttPorts().get(0) + " " + started.grpcPort());
            while (System.in.read() >= 0) {
                aheadMs.addAndGet(1_000);
            }
            Runtime.getRuntime().halt(0);
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Programs.assumeInstalled("gcc");
        Path data = folder.toRealPath().resolve("data");
        disk = new HangingDisk(folder.resolve("control"), data);
        Path log = folder.resolve("server.log");
        server = new ProcessBuilder(disk.around(
                        ChildJvm.command("128m", ChildJvm.CLASS_PATH, Server.class.getName(), data.toString())))
                .redirectError(log.toFile())
                .start();
        String line = new BufferedReader(new InputStreamReader(server.getInputStream(), US_ASCII)).readLine();
        assertThat(line).as(Files.readString(log)).isNotNull();
        String[] ports = line.split(" ", -1);
        mq = PatientClient.open("tern://127.0.0.1:" + ports[0]);
        http = new HttpApi(Integer.parseInt(ports[1]), "");
        everyProtocol = new PacedClients(
                mq, http, Integer.parseInt(ports[2]), Integer.parseInt(ports[3]), Integer.parseInt(ports[4]));

        for (int i = 0; i < Calls.values().length * CLIENT_COUNT; i++) {
            http.text("POST", "topics/old/messages", "{\"body\": \"old\"}");
        }
        mq.send(Message.to("filler").body(new byte[2 << 20]));
        assertThat(http.text("GET", "/metrics", "")).containsPattern("ternmq_writable\\{.*} 1");
    }

    @AfterEach
    void noEventLoopHasTouchedTheDisk() throws IOException {
        disk.repair();
        assertThat(disk.callsOfEventLoops()).isEmpty();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (server != null) {
            try {
                if (mq != null) {
                    mq.close();
                }
            } finally {
                server.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void pacedClientsOfEachProtocolSendAndReceive() throws Exception {
        everyProtocol.sendAndReceive("paced");
    }

    @ParameterizedTest
    @EnumSource
    void healthAndMetricsNameTheStallWhileOtherClientsWait(Calls calls) throws Exception {
        disk.hang(calls);
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        for (int i = 0; i < CLIENT_COUNT; i++) {
            waiting.add(begin("GET", "/api/v1/topics/old/messages"));
            waiting.add(begin("POST", "/api/v1/groups/late/take?topic=old&max=1"));
            if (calls != Calls.READS) {
                waiting.add(begin("POST", "/api/v1/topics/sent/messages"));
                waiting.add(begin("PUT", "/api/v1/topics/created-" + calls + i));
                waiting.add(mq.sendAsync(Message.to("sent").body("waits")));
            }
        }
        CompletableFuture<HttpResponse<String>> earlyScrape = begin("GET", "/metrics");

        whileTimePasses(() -> assertThat(http.text("GET", "health", "")).contains("writes-stalled"));

        assertThat(earlyScrape.get().statusCode()).isEqualTo(200);
        assertThat(http.text("GET", "/metrics", ""))
                .containsPattern("kind=\"writes-stalled\".*} [1-9]")
                .containsPattern("ternmq_writable\\{.*} 0");
        assertThat(http.text("GET", "problems", "")).contains("writes-stalled");
        assertThat(http.text("GET", "/health/live", "")).contains("up");
        assertThat(http.text("GET", "/health/ready", "")).contains("up");
        assertThat(mq.admin().health().reasons()).anyMatch(reason -> reason.contains("has not ended"));

        disk.repair();
        assertThat(CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new)))
                .succeedsWithin(PATIENCE);
        await().atMost(PATIENCE).until(() -> !http.text("GET", "health", "").contains("writes-stalled"));
    }

    @Test
    void healthAndMetricsRespondWhileWaitingSendsHoldAllMemory() throws Exception {
        // A full server may close the new connections of the senders' address, so the monitor connects first.
        var monitor = new HttpApi(http.port(), "");
        assertThat(monitor.send("GET", "health", "").statusCode()).isEqualTo(200);
        disk.hang(Calls.FSYNCS);
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        for (int bytes : new int[] {100_000, 10_000, 1}) {
            String batch = "{\"messages\": [{\"body\": \"" + "x".repeat(bytes) + "\"}]}";
            var rejected = new CompletableFuture<Boolean>();
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(2)).until(() -> {
                waiting.add(begin("POST", "/api/v1/topics/filler/messages/batch", batch)
                        .whenComplete((response, failure) -> rejected.complete(
                                failure == null ? response.statusCode() == 429 : isClosedConnection(failure))));
                return rejected.isDone();
            });
            assertThat(rejected).isCompletedWithValue(true);
        }

        assertThat(monitor.send("GET", "health", "").statusCode()).isEqualTo(200);
        whileTimePasses(() -> assertThat(monitor.text("GET", "health", "")).contains("writes-stalled"));
        assertThat(monitor.text("GET", "/metrics", "")).contains("writes-stalled");

        disk.repair();
        CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new))
                .exceptionally(closedOnRejection -> null)
                .get();
    }

    /** Once the waiting sends occupy all open connections, a rejection closes the new one instead of responding. */
    private static boolean isClosedConnection(Throwable failure) {
        return failure.getCause() instanceof IOException cause && !(cause instanceof HttpTimeoutException);
    }

    private static void whileTimePasses(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            server.getOutputStream().write(new byte[3]);
            server.getOutputStream().flush();
            assertion.run();
        });
    }

    private static CompletableFuture<HttpResponse<String>> begin(String method, String path) {
        return begin(method, path, method.equals("GET") ? "" : "{}");
    }

    private static CompletableFuture<HttpResponse<String>> begin(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.port() + path))
                .timeout(PATIENCE)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.client().sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }
}
