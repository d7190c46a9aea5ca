package io.ternmq.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.SearchPath;
import io.ternmq.server.cli.InProcessTern;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;

/** A process of the current server on a data directory that the script {@code write-released} has written. */
final class ReleasedServer implements AutoCloseable {
    static final Path FIXTURES = Path.of("src", "test", "resources", "released");
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Fixed, because a cluster's data directory and the offset ids of messages contain it. */
    private static final int PORT = 14_611;

    static final String ADDRESS = "127.0.0.1:" + PORT;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();
    private final Path directory;
    private final ProcessBuilder server;
    private Process process;

    /** @param launcher the words before the server's command, such as those of {@link #onTheDayAfter} */
    ReleasedServer(String fixture, Path directory, List<String> launcher) throws IOException {
        this.directory = directory;
        Path data = directory.resolve("data");
        unzip(FIXTURES.resolve(fixture + ".zip"), data);
        server = tern("server --port " + PORT + " --set mqtt.port=" + (PORT - 4)
                + " --set log.segment-size=1MiB --set log.retention-time=3650d --set transaction.check-interval=1d"
                + (fixture.endsWith("cluster") ? " --set cluster.shards=3 --cluster " + ADDRESS : "")
                + " --set cluster.election-timeout=5s");
        server.command().addAll(List.of("--data", data.toString()));
        server.command().addAll(0, launcher);
        process = server.redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
                .start();
    }

    void killAndRestart() throws IOException {
        close();
        process = server.start();
        logIn();
    }

    /** Returns a launcher that sets the server's clock, because a fixture's MQTT session expires after a week. */
    static List<String> onTheDayAfter(String fixture) throws IOException {
        try (ZipFile zip = new ZipFile(FIXTURES.resolve(fixture + ".zip").toFile())) {
            Instant start = zip.entries()
                    .nextElement()
                    .getLastModifiedTime()
                    .toInstant()
                    .plus(Duration.ofDays(1));
            return List.of(
                    "env",
                    "FAKETIME_DONT_FAKE_MONOTONIC=1",
                    "FAKETIME_FORCE_MONOTONIC_FIX=0",
                    "faketime",
                    "-m",
                    "-f",
                    String.format(
                            Locale.ROOT,
                            "%+d",
                            Duration.between(Instant.now(), start).toSeconds()));
        }
    }

    /** Waits until every shard is up, and logs in with the password that the release has stored. */
    void logIn() {
        Awaitility.await()
                .atMost(TIMEOUT)
                .failFast(() -> assertThat(process.isAlive())
                        .as(Files.readString(directory.resolve("log")))
                        .isTrue())
                .ignoreExceptions()
                .untilAsserted(() -> {
                    request("POST", "login", "{\"user\": \"root\", \"password\": \"password-of-root\"}");
                    assertThat(request("GET", "topics", "")).doesNotContain("\"missing\"");
                });
    }

    /** Returns the body of a successful response. Paths without a leading slash are below /api/v1. */
    String request(String method, String path, String json) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + (PORT - 3) + (path.startsWith("/") ? "" : "/api/v1/") + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(TIMEOUT);
        if (json.isEmpty()) {
            request.method(method, BodyPublishers.noBody());
        } else {
            request.method(method, BodyPublishers.ofString(json)).header("Content-Type", "application/json");
        }
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return response.body();
    }

    String runTern(String arguments) throws IOException {
        Path credentials = Files.writeString(directory.resolve("credentials"), "user=root\nsecret=secret-of-root\n");
        List<String> command = new ArrayList<>(List.of(arguments.split(" ")));
        command.addAll(List.of("--connect", ADDRESS, "--credentials", credentials.toString(), "--timeout", "60s"));
        return InProcessTern.run(command);
    }

    static boolean isMosquittoInstalled() {
        return SearchPath.find("mosquitto_sub").isPresent();
    }

    String runMosquittoSub(String arguments) throws IOException, InterruptedException {
        String command = "mosquitto_sub -h 127.0.0.1 -p " + (PORT - 4) + " -u root -P secret-of-root -q 1 " + arguments;
        return run(new ProcessBuilder(command.split(" ")));
    }

    private String run(ProcessBuilder command) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        Process child =
                command.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        try {
            assertThat(child.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) && child.exitValue() == 0)
                    .as("success, after the output %s %s", Files.readString(out), Files.readString(err))
                    .isTrue();
            return Files.readString(out, UTF_8);
        } finally {
            child.destroyForcibly();
        }
    }

    private static ProcessBuilder tern(String arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:MetaspaceSize=128m",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "-cp",
                System.getProperty("java.class.path"),
                "io.ternmq.server.cli.Main"));
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("LC_ALL", "C.UTF-8");
        return builder;
    }

    static void unzip(Path archive, Path target) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? file : file.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(zip, file);
                }
            }
        }
    }

    @Override
    public void close() {
        process.children().findFirst().orElse(process.toHandle()).destroyForcibly(); // a launcher ends with its child
        process.onExit().join();
    }
}
