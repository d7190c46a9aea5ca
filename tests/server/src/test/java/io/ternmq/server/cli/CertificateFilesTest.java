package io.ternmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.server.ServerFixture;
import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The server, {@code tern doctor} and {@code --trust} on each protocol accept and reject the same files. */
final class CertificateFilesTest {

    @TempDir
    private static Path directory;

    private static ServerFixture server;

    private final CommandRun tern = new CommandRun();

    @BeforeAll
    static void start() throws Exception {
        PemFiles pem = PemFiles.make(directory, "server", SystemEpochClock.INSTANCE.time());
        String certificate = Files.readString(pem.certificate());
        Files.writeString(file("utf-16"), "\uFEFF" + certificate.replace("\n", "\r\n"), UTF_16LE);
        write("byte-order-mark", "\uFEFF" + certificate);
        write("indented", certificate.replace("\n", " \n").indent(4));
        write("with-key", Files.readString(pem.key()) + certificate);
        write("empty", "");
        write("truncated", certificate + certificate.substring(0, 100));
        write("truncated-header", certificate + certificate.substring(0, 15));
        write("truncated-first", certificate.substring(0, 100) + "\n" + certificate);
        server = ServerFixture.start(
                directory.resolve("data"), "tls.certificate=" + file("utf-16"), "tls.key=" + pem.key());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    static Stream<Arguments> validFiles() {
        return onEachProtocol("server", "utf-16", "byte-order-mark", "indented", "with-key");
    }

    static Stream<Arguments> invalidFiles() {
        return onEachProtocol("empty", "truncated", "truncated-header", "truncated-first");
    }

    @ParameterizedTest
    @MethodSource("validFiles")
    void trustsAValidFile(String name, String address) {
        assertThat(publish(name, address)).as(tern::err).isEqualTo(ExitStatus.OK);
    }

    @ParameterizedTest
    @MethodSource("invalidFiles")
    void namesAnInvalidFile(String name, String address) {
        assertThat(publish(name, address)).as(tern::err).isEqualTo(ExitStatus.USAGE);
        assertThat(tern.err()).contains(file(name).toString()).doesNotContain("Exception");
    }

    @Test
    void doctorReadsTheFileThatTheServerReads() {
        var _ = tern.run(
                "doctor", "--json", "--timeout", "60s", "--connect", server.address()); // depends on the machine

        assertThat(tern.out()).contains("CN=localhost");
    }

    private int publish(String name, String address) {
        return tern.run("pub", "orders", "--body=x", "--timeout=60s", "--trust=" + file(name), "--connect=" + address);
    }

    private static Stream<Arguments> onEachProtocol(String... names) {
        List<String> addresses = List.of(
                server.address(),
                "https://127.0.0.1:" + server.server().httpPorts().get(0),
                "mqtt://127.0.0.1:" + server.server().mqttPorts().get(0));
        return Stream.of(names).flatMap(name -> addresses.stream().map(address -> Arguments.of(name, address)));
    }

    private static void write(String name, String text) throws IOException {
        Files.writeString(file(name), text, UTF_8);
    }

    private static Path file(String name) {
        return directory.resolve(name + ".pem");
    }
}
