package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code tern server --check}. */
class ServerCheckTest {
    private final CommandRun tern = new CommandRun();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--set server.shards=3 --set access=required | a standalone server on the new directory",
                "--port 10911 --cluster 127.0.0.1:10911 --set cluster.shards=3 | bootstraps or joins the cluster of",
                "--port 11911 --join 127.0.0.1:10911 | the node 127.0.0.1:11911, which joins",
                "--store jdbc:postgresql://127.0.0.1/shop?password=secret | the queue in jdbc:postgresql:..."
            })
    void validSettingsAreDescribedAndCreateNothing(String options, String description) {
        assertThat(check(options)).as(tern::err).isZero();

        assertThat(tern.out()).contains(description).doesNotContain("secret");
        assertThat(tern.err()).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--set log.retention-tim=1h | did you mean 'log.retention-time'",
                "--set tls.certificate=GARBAGE --set tls.key=GARBAGE | tls.certificate, tls.key:",
                "--set access.key-file=GARBAGE | access.key-file:",
                "--set data.definitions=GARBAGE | data.definitions:",
                "--set backup.interval=1h | backup.destination: not set",
                "--set http.port=8081 | http.port: 8081 (expected: another port than that of grpc.port)",
                "--set server.shards=2 --set mqtt.port=10921 | than that of broker.port of shard 1",
                "--join 127.0.0.1:11911 --set http.port=10912 | than that of the inter-node port",
                "--cluster 127.0.0.1:11911,127.0.0.1:12911 | listed exactly once",
                "--join 127.0.0.1:11911 --set cluster.secret-file=missing | cluster.secret-file: 'missing'",
                "--store jdbc:postgresql://127.0.0.1/shop --set store.settings=prefx=a | store.settings: setting:"
            })
    void aSettingThatWouldStopTheStartIsNamed(String options, String error) throws IOException {
        Path garbage = Files.writeString(folder.resolve("garbage"), "garbage");

        assertThat(check(options.replace("GARBAGE", garbage.toString()))).isEqualTo(2);

        assertThat(tern.err()).contains(error);
        assertThat(tern.out()).isEmpty();
    }

    @Test
    void anUnusableDataDirectoryIsNamed() throws IOException {
        Path data = Files.writeString(folder.resolve("data"), "a file");
        assertThat(check("--json")).isOne();
        assertThat(tern.err()).contains("expected: a directory that this user may write");

        Files.delete(data);
        Files.writeString(Files.createDirectory(data).resolve("format"), "999");
        assertThat(check("--json")).isOne();
        assertThat(tern.err()).contains("written by a newer TernMQ");
    }

    @ParameterizedTest
    @CsvSource({"log.retention-time, 3600", "cluster.election-timeout, 1500"})
    void aDurationWithoutAUnitIsRejected(String setting, String number) {
        assertThat(check("--set " + setting + "=" + number)).isNotZero();
        assertThat(tern.err()).contains(setting, "write " + number + "s or " + number + "ms");

        assertThat(check("--set backup.grace=0 --set " + setting + "=" + number + "ms"))
                .as(tern::err)
                .isZero();
    }

    @Test
    void itRunsBesideAServerAndLeavesItsDirectoryAlone() throws IOException {
        Path data = folder.resolve("data");
        try (var server = ServerFixture.start(data)) {
            String port = "--set broker.port=" + server.server().brokerPort();
            assertThat(check(port + " --json")).as(tern::err).isZero();
            assertThat(tern.json().text("starts", "")).startsWith("a standalone server on the data in");
        }
        Map<Path, String> before = files(data);

        assertThat(check("--set server.shards=2")).isEqualTo(2);
        assertThat(tern.err()).contains("to add one, run 'tern cluster add-shard'");
        assertThat(check("--cluster 127.0.0.1:10911")).isZero();

        assertThat(files(data)).isEqualTo(before);
    }

    private static Map<Path, String> files(Path directory) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.toList()) {
                files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return files;
    }

    private int check(String options) {
        List<String> arguments = new ArrayList<>(
                List.of("server", "--check", "--data", folder.resolve("data").toString()));
        arguments.addAll(List.of(options.split(" ")));
        return tern.run(arguments.toArray(String[]::new));
    }
}
