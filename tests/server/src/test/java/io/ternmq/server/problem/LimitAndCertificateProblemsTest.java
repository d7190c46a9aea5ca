package io.ternmq.server.problem;

import static io.ternmq.admin.problem.ProblemKind.CERTIFICATE_EXPIRING;
import static io.ternmq.admin.problem.ProblemKind.CERTIFICATE_INVALID;
import static io.ternmq.admin.problem.ProblemKind.CERTIFICATE_REJECTED;
import static io.ternmq.admin.problem.ProblemKind.CLIENT_LIMITED;
import static io.ternmq.admin.problem.ProblemKind.CLIENT_PAUSED;
import static io.ternmq.admin.problem.ProblemKind.LIMIT_NEAR;
import static io.ternmq.admin.problem.ProblemKind.LIMIT_REACHED;
import static io.ternmq.admin.problem.ProblemKind.OVERLOADED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.problem.ProblemViews.Entry;
import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** One case of each kind in every view. Other tests go through the single limits, and the faults of certificates. */
@Tag("soak")
@Execution(ExecutionMode.CONCURRENT)
class LimitAndCertificateProblemsTest {
    private static final Message ORDER = Message.to("orders").body("42");
    private static final int FRAME_BYTES = 3 << 20;

    private final ShiftedClock clock = new ShiftedClock();
    private final ScheduledExecutorService clients = Executors.newSingleThreadScheduledExecutor();

    @TempDir
    private Path folder;

    @AfterEach
    void stopClients() {
        clients.shutdownNow();
    }

    @Test
    void limitsAreNearedAndReached() throws Exception {
        try (var lines = new ProblemLines();
                var webhook = new Webhook(clock::advance);
                var server = start(
                        "transaction.undecided-max=10",
                        "transaction.timeout=1h",
                        "connection.send-rate=20",
                        "memory.unparsed-size=8MiB");
                TernMQ mq = PatientClient.at("tern://" + server.address())
                        .transactions("shop", message -> Decision.UNKNOWN)
                        .open()) {
            ProblemViews views = ProblemViews.of(server, lines).notifying(webhook);
            mq.admin().putTopic("small", 1, Map.of("max.message.bytes", "1024"));
            List<Transaction> pending =
                    Stream.generate(() -> mq.prepare(ORDER)).limit(10).toList();
            views.awaitBegin(LIMIT_NEAR);

            // A limit counts as reached for only a minute, so the clients keep trying.
            var exceeding = clients.scheduleWithFixedDelay(
                    () -> {
                        assertThatThrownBy(() -> mq.prepare(ORDER)).isInstanceOf(TernMQException.class);
                        assertThatThrownBy(() -> mq.send(Message.to("small").body("x".repeat(2_000))))
                                .isInstanceOf(TernMQException.class);
                        mq.send(Collections.nCopies(30, ORDER));
                        sendHalfFrames(server.server().brokerPort());
                    },
                    0,
                    3,
                    TimeUnit.SECONDS);
            assertThat(views.awaitBegin(LIMIT_REACHED, CLIENT_LIMITED, CLIENT_PAUSED, OVERLOADED))
                    .map(Entry::of)
                    .map(problem -> problem.kind() + " " + problem.subject())
                    .contains(
                            "limit-reached pending-transactions",
                            "client-limited message-size",
                            "client-paused connection-send-rate",
                            "overloaded unparsed-bytes");

            assertThat(exceeding.isDone()).as("a request was not rejected").isFalse();
            clients.shutdown();
            assertThat(clients.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            pending.forEach(Transaction::rollback);
            clock.advance(Duration.ofMinutes(2));
            views.awaitEnd(LIMIT_NEAR, LIMIT_REACHED, CLIENT_LIMITED, CLIENT_PAUSED, OVERLOADED);
        }
    }

    /** Three clients are in the middle of large requests, which together exceed the limit. */
    private static void sendHalfFrames(int port) {
        byte[] incomplete = ByteBuffer.allocate(FRAME_BYTES).putInt(FRAME_BYTES).array();
        InetAddress host = InetAddress.getLoopbackAddress();
        try (var first = new Socket(host, port);
                var second = new Socket(host, port);
                var third = new Socket(host, port)) {
            for (Socket socket : List.of(first, second, third)) {
                socket.getOutputStream().write(incomplete);
            }
            third.setSoTimeout(1_000);
            var _ = third.getInputStream().read();
        } catch (IOException closedOrWaiting) {
            // The server closes one of the three connections.
        }
    }

    @Test
    void aCertificateExpiresAndItsRenewalIsFaulty() throws Exception {
        long tenDaysLeftMs = clock.time() - Duration.ofDays(3_640).toMillis();
        PemFiles pem = PemFiles.make(folder, "localhost", tenDaysLeftMs);
        try (var lines = new ProblemLines();
                var webhook = new Webhook(clock::advance);
                var server = start("tls.certificate=" + pem.certificate(), "tls.key=" + pem.key())) {
            ProblemViews views = ProblemViews.of(server, lines).notifying(webhook);
            views.awaitBegin(CERTIFICATE_EXPIRING);

            Files.writeString(pem.certificate(), "-----BEGIN CERTIFICATE-----\nhalf");
            clock.advance(Duration.ofDays(11));
            views.awaitBegin(CERTIFICATE_INVALID, CERTIFICATE_REJECTED);

            PemFiles.make(folder, "localhost", System.currentTimeMillis());
            views.awaitEnd(CERTIFICATE_EXPIRING, CERTIFICATE_INVALID, CERTIFICATE_REJECTED);
        }
    }

    private ServerFixture start(String... settings) {
        return ServerFixture.start(
                folder.resolve("data"),
                clock,
                Stream.concat(Stream.of("grpc.enabled=false", "mqtt.enabled=false"), Stream.of(settings))
                        .toArray(String[]::new));
    }
}
