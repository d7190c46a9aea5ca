package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.server.Programs;
import io.ternmq.server.ServerFixture;
import io.ternmq.tls.PemFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server reports the certificate that it serves, which after a faulty renewal is not the one in its file. */
@Tag("slow")
final class CertificateRenewalTest {
    private static final long NOW_MS = SystemEpochClock.INSTANCE.time();
    private static final long EXPIRED_MS = NOW_MS - Duration.ofDays(3_651).toMillis();

    private final CommandRun tern = new CommandRun();

    @TempDir
    private Path folder;

    @Test
    void anExpiredRenewalIsAProblemUntilTheFilesAreCorrected() throws Exception {
        PemFiles pem = PemFiles.make(folder, "server", NOW_MS);
        Path working = Files.copy(pem.certificate(), folder.resolve("working.pem"));
        try (ServerFixture server = start(pem)) {
            renew(EXPIRED_MS);
            awaitHealth(
                    server,
                    working,
                    "the renewal of tls.certificate was rejected: the certificate CN=localhost expired");
            assertThat(tern.out()).contains("degraded").doesNotContain("(CN=localhost) expired");

            renew(NOW_MS);
            awaitHealth(server, pem.certificate(), "up");
            assertThat(tern.out()).doesNotContain("rejected");
        }
    }

    @Test
    void everyClientSaysThatTheServersCertificateHasExpired() throws Exception {
        shell("""
                new='-nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256'
                openssl req -x509 $new -subj /CN=ca -keyout ca.key -out ca.pem
                openssl req $new -subj /CN=mq -keyout mq.key | openssl x509 -req -CA ca.pem -CAkey ca.key -days -1 >mq.pem
                """);
        String trust = "--trust=" + folder.resolve("ca.pem");
        try (ServerFixture server = start(new PemFiles(folder.resolve("mq.pem"), folder.resolve("mq.key")))) {
            for (String address : List.of(
                    server.address(),
                    "https://127.0.0.1:" + server.server().httpPorts().get(0),
                    "mqtt://127.0.0.1:" + server.server().mqttPorts().get(0))) {
                assertThat(tern.run("pub", "orders", "--body=x", trust, "--connect=" + address))
                        .isNotZero();
                assertThat(tern.err())
                        .contains("the server's certificate expired on")
                        .doesNotContain("PKIX");
            }
            assertThat(tern.run("doctor", trust, "--timeout=60s", "--connect=" + server.address()))
                    .isNotZero();
            assertThat(tern.out())
                    .contains("the server's certificate expired on")
                    .doesNotContain("start the server");

            var _ = tern.run("health", "--timeout=60s", "--connect=" + server.address());
            assertThat(tern.out()).contains("tls.certificate (CN=mq) expired on");
        }
    }

    private ServerFixture start(PemFiles pem) throws Exception {
        return ServerFixture.start(
                folder.resolve("data"), "tls.certificate=" + pem.certificate(), "tls.key=" + pem.key());
    }

    private void renew(long issuedMs) throws Exception {
        var _ = PemFiles.make(folder, "server", issuedMs);
    }

    private void awaitHealth(ServerFixture server, Path trusted, String text) {
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            var _ = tern.run("health", "--trust=" + trusted, "--timeout=60s", "--connect=" + server.address());
            assertThat(tern.out()).as(tern::err).contains(text);
        });
    }

    private void shell(String commands) throws Exception {
        Programs.assumeInstalled("openssl");
        Process process = new ProcessBuilder("sh", "-ec", commands)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(process.waitFor()).isZero();
    }
}
