package io.ternmq.client.wire;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.ternmq.Tls;
import io.ternmq.UnavailableException;
import io.ternmq.client.wire.LocalServer.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encrypted connections to a server whose certificate says that it is 127.0.0.1, or somebody else. */
class ClientTlsTest {

    private static final int CODE = 12;
    private static final long TIMEOUT_MS = 10_000;

    @TempDir
    static Path folder;

    private static TestCertificate ofHost;
    private static TestCertificate ofOther;
    private static TestCertificate ofClient;
    private static LocalServer server;
    private static LocalServer strict;
    private static LocalServer mistaken;

    @BeforeAll
    static void start() throws Exception {
        ofHost = TestCertificate.make(folder, "host", "ip:127.0.0.1");
        ofOther = TestCertificate.make(folder, "other", "dns:other.example");
        ofClient = TestCertificate.make(folder, "client", "dns:client.example");
        server = serve(SslContextBuilder.forServer(
                ofHost.certificate().toFile(), ofHost.key().toFile()));
        strict = serve(requiringClient());
        mistaken = serve(SslContextBuilder.forServer(
                ofOther.certificate().toFile(), ofOther.key().toFile()));
    }

    private static SslContextBuilder requiringClient() {
        return SslContextBuilder.forServer(
                        ofHost.certificate().toFile(), ofHost.key().toFile())
                .trustManager(ofClient.certificate().toFile())
                .clientAuth(ClientAuth.REQUIRE);
    }

    private static LocalServer serve(SslContextBuilder tls) throws SSLException {
        return new LocalServer(asked -> Answer.ok(asked.fields()), Optional.of(tls.build()));
    }

    @AfterAll
    static void stop() {
        server.close();
        strict.close();
        mistaken.close();
    }

    private static Tls trusting(TestCertificate trusted, boolean verifiesHost) {
        return new Tls(Optional.of(trusted.certificate()), Optional.empty(), Optional.empty(), verifiesHost);
    }

    private static Tls as(TestCertificate own) {
        return new Tls(Optional.of(ofHost.certificate()), Optional.of(own.certificate()), Optional.of(own.key()), true);
    }

    /** What a server answers to a client that goes by these rules. */
    private static String ask(LocalServer asked, Tls tls) {
        try (Connections connections = new TurnedConnections().open(1, 1 << 20, Optional.of(tls))) {
            return ask(connections, asked);
        }
    }

    private static String ask(Connections connections, LocalServer asked) {
        return new Call(CODE, "ask", TIMEOUT_MS)
                .field("v", "x")
                .expect(connections.to(asked.address()), frame -> frame.getRequired("v"))
                .join();
    }

    @Test
    void aClientWithTheWrongKeyWorksWithoutACertificateUntilTheKeyIsCorrected() throws IOException {
        Path key = Files.copy(ofOther.key(), folder.resolve("wrong.key"));
        var tls =
                new Tls(Optional.of(ofHost.certificate()), Optional.of(ofClient.certificate()), Optional.of(key), true);
        try (LocalServer requiring = serve(requiringClient());
                Connections connections = new TurnedConnections().open(1, 1 << 20, Optional.of(tls))) {
            assertThat(ask(connections, server)).isEqualTo("x");

            Files.write(key, Files.readAllBytes(ofClient.key()));

            assertThat(ask(connections, requiring)).isEqualTo("x");
        }
    }

    @Test
    void aServerThatIsTrustedAnswers() {
        assertThat(ask(server, Tls.trusting(ofHost.certificate()))).isEqualTo("x");
    }

    @Test
    void largeBodiesInReusedBuffersArriveUnchanged() {
        var random = new Random(1);
        List<byte[]> bodies = Stream.generate(() -> new byte[random.nextInt(100_000)])
                .limit(60)
                .toList();
        bodies.forEach(random::nextBytes);
        int before = server.asked().size();

        try (Connections connections =
                new TurnedConnections().open(100, 1 << 24, Optional.of(Tls.trusting(ofHost.certificate())))) {
            bodies.stream()
                    .map(body -> new Call(CODE, "ask", TIMEOUT_MS).body(body).expect(connections.to(server.address())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(server.asked().stream().skip(before).map(LocalServer.Asked::body))
                .containsExactlyElementsOf(bodies);
    }

    @Test
    void untrustedServerIsRejected() {
        int before = server.asked().size();
        assertThatThrownBy(() -> ask(server, Tls.defaults()))
                .hasCauseInstanceOf(UnavailableException.class)
                .hasRootCauseMessage("unable to find valid certification path to requested target");
        assertThatThrownBy(() -> ask(server, trusting(ofOther, false))).hasCauseInstanceOf(UnavailableException.class);
        assertThat(server.asked()).hasSize(before);
    }

    @Test
    void aServerWithAnotherHostsCertificateIsTalkedToOnlyWhereTheHostIsNotVerified() {
        assertThatThrownBy(() -> ask(mistaken, trusting(ofOther, true)))
                .hasCauseInstanceOf(UnavailableException.class)
                .hasStackTraceContaining("No subject alternative names matching IP address 127.0.0.1 found");
        assertThat(mistaken.asked()).isEmpty();
        assertThat(ask(mistaken, trusting(ofOther, false))).isEqualTo("x");
    }

    @Test
    void serverThatRequiresAClientCertificateAcceptsATrustedOne() {
        assertThat(ask(strict, as(ofClient))).isEqualTo("x");
        assertThatThrownBy(() -> ask(strict, as(ofOther))).hasCauseInstanceOf(UnavailableException.class);
        assertThatThrownBy(() -> ask(strict, Tls.trusting(ofHost.certificate())))
                .hasCauseInstanceOf(UnavailableException.class);
        assertThat(strict.asked()).hasSize(1);
    }

    @Test
    void aRunningClientReloadsItsCertificateAndItsAuthorities() throws Exception {
        Path trusted = Files.copy(ofOther.certificate(), folder.resolve("renewed-trust.crt"));
        Path certificate = Files.copy(ofOther.certificate(), folder.resolve("renewed.crt"));
        Path key = Files.copy(ofOther.key(), folder.resolve("renewed.key"));
        var tls = new Tls(Optional.of(trusted), Optional.of(certificate), Optional.of(key), true);
        try (LocalServer renewed = serve(requiringClient());
                Connections connections = new TurnedConnections().open(1, 1 << 20, Optional.of(tls))) {
            assertThatThrownBy(() -> ask(connections, server)).hasMessageContaining("certificate is not trusted");

            Files.copy(ofHost.certificate(), trusted, REPLACE_EXISTING);
            Files.copy(ofClient.certificate(), certificate, REPLACE_EXISTING);
            Files.copy(ofClient.key(), key, REPLACE_EXISTING);
            assertThat(ask(connections, renewed)).isEqualTo("x");

            Files.writeString(trusted, "-----BEGIN CERTIFICATE-----\nMII");
            Files.copy(ofOther.key(), key, REPLACE_EXISTING);
            try (LocalServer another = serve(requiringClient())) {
                assertThat(ask(connections, another))
                        .as("after a faulty renewal")
                        .isEqualTo("x");
            }
        }
    }

    @Test
    void aFileThatIsNotThereIsNamed() {
        assertThatThrownBy(() -> new ClientTls(Tls.trusting(Path.of("no-such.pem"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'no-such.pem'");
    }

    @Test
    void aServerInPlainTextIsNotTalkedTo() {
        try (LocalServer plain = new LocalServer(asked -> Answer.ok(asked.fields()))) {
            assertThatThrownBy(() -> ask(plain, Tls.trusting(ofHost.certificate())))
                    .hasCauseInstanceOf(UnavailableException.class)
                    .hasMessageContaining("does the server speak TLS there");
            assertThat(plain.asked()).isEmpty();
        }
    }

    @Test
    void aFileThatHoldsNoCertificateIsRefusedAtOnce() throws Exception {
        Path empty = Files.writeString(folder.resolve("empty.crt"), "nothing");
        assertThatThrownBy(() -> ask(server, Tls.trusting(empty)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("empty.crt");
    }
}
