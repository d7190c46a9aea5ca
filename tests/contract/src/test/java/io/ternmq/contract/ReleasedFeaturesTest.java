package io.ternmq.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.standby.Feed;
import io.ternmq.backup.standby.Promotion;
import io.ternmq.backup.standby.Standby;
import io.ternmq.fixtures.SearchPath;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.node.admin.local.StandbyLevel;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.SkewedServer;
import io.ternmq.server.TernServer;
import io.ternmq.server.cli.InProcessTern;
import io.ternmq.server.settings.EngineSettings;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingsReader;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardSettings;
import io.ternmq.web.SecretKeyFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The data directories and backups of every release keep Kafka's state, compacted topics, keyed jobs and MQTT's pages:
 * when they are opened, finalized, and opened again. The script {@code write-released-features} makes the fixtures.
 */
@Tag("slow")
class ReleasedFeaturesTest {
    private static final Path FIXTURES = ReleasedServer.FIXTURES.resolve("features");

    /** The soak opens their data. CI opens that of every release that is not listed. */
    private static final List<String> INTERMEDIATE = List.of("46f16c1f5", "736af1fd0", "084f3c196", "e82c97455");

    /** Fixed, because a cluster's data directories contain them. */
    private static final List<Integer> PORTS = List.of(14_711, 14_751, 14_791);

    private final Properties fixture = new Properties();

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource
    void servers(String name) throws Exception {
        ReleasedFeatures features = unpack(name);
        Instant dayAfter = written().plus(Duration.ofDays(1));
        Callable<AutoCloseable> start = () -> SkewedServer.start(settings("0", 0), dayAfter);
        AutoCloseable server = upgrade(features, start);
        try (server) {
            features.assertPagedSessionsResume();
        }
        assertRestores(features, backups());
    }

    @ParameterizedTest
    @MethodSource
    void clusters(String name) throws Exception {
        ReleasedFeatures features = unpack(name);
        upgrade(features, this::startCluster).close();
        if (number("shards") > 1) { // one shard's backup equals a server's
            assertRestores(features, backups());
        }
    }

    @ParameterizedTest
    @MethodSource
    void encryptedBackups(String name) throws Exception {
        assertRestores(unpack(name), backups() + "?encryption-key=" + directory.resolve("key"));
    }

    @ParameterizedTest
    @MethodSource("sites")
    void aPromotedStandbyServesAndItsFormerSiteStaysFenced(String name) throws Exception {
        ReleasedFeatures features = unpack(name);
        // The stopped standby prevents finalizing until it counts as removed.
        Instant later = written().plus(Duration.ofDays(StandbyLevel.SILENT_DAYS_MAX + 1));
        upgrade(features, () -> SkewedServer.start(settings("1", 0, continuousBackups()), later))
                .close();

        // Without the destination, only the site's own log tells it of the fence.
        TernServer fenced = TernServer.start(settings("0", 0));
        try (fenced;
                TernMQ mq = TernMQ.open("tern://127.0.0.1:" + PORTS.get(0))) {
            assertThatThrownBy(() -> mq.send(Message.to("events").body("late"))).hasMessageContaining("fenced");
        }
    }

    @ParameterizedTest
    @MethodSource("sites")
    void roundsAreRestored(String name) throws Exception {
        assertRestores(unpack(name), backups());
    }

    @ParameterizedTest
    @MethodSource("sites")
    void aStandbyCanBePromoted(String name) throws Exception {
        ReleasedFeatures features = unpack(name);
        EpochClock clock = SystemEpochClock.INSTANCE;
        var surroundings = new Standby.Surroundings(
                EngineSettings.shard(settings("2", 0)),
                offered -> new SecretKeyFile(directory.resolve("2/access.key")).reload(),
                (logs, catalog) -> {},
                Runnable::run,
                clock,
                SystemNanoClock.INSTANCE);
        Feed feed = Feed.ofStore(() -> BackupStore.of(backups(), clock), "", clock);
        try (Standby standby = Objects.requireNonNull(Standby.open(directory.resolve("2"), feed, surroundings))) {
            CompletableFuture<Promotion.Result> promotion = standby.promote(Promotion.Mode.FORCED);
            ReleasedFeatures.eventually(() -> {
                var _ = standby.step();
                assertThat(promotion).isDone();
            });
            assertThat(promotion).isCompleted();
        }
        upgrade(features, () -> TernServer.start(settings("2", 0))).close();
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource
    void intermediateReleases(String name) throws Throwable {
        List<ThrowingConsumer<String>> tests = switch (name.substring(name.indexOf('-') + 1)) {
            case "server" -> List.of(this::servers);
            case "cluster" -> List.of(this::clusters);
            case "encrypted" -> List.of(this::encryptedBackups);
            default ->
                List.of(
                        this::aPromotedStandbyServesAndItsFormerSiteStaysFenced,
                        this::roundsAreRestored,
                        this::aStandbyCanBePromoted);
        };
        Path parent = directory;
        for (ThrowingConsumer<String> test : tests) {
            directory = Files.createTempDirectory(parent, name);
            test.accept(name);
        }
    }

    static List<String> intermediateReleases() throws IOException {
        return allFixtures().stream()
                .filter(ReleasedFeaturesTest::isIntermediate)
                .toList();
    }

    static List<String> servers() throws IOException {
        return fixtures("server");
    }

    static List<String> clusters() throws IOException {
        return fixtures("cluster");
    }

    static List<String> encryptedBackups() throws IOException {
        return fixtures("encrypted");
    }

    static List<String> sites() throws IOException {
        return fixtures("sites");
    }

    private static List<String> fixtures(String shape) throws IOException {
        return allFixtures().stream()
                .filter(name -> name.endsWith(shape) && !isIntermediate(name))
                .toList();
    }

    private static boolean isIntermediate(String name) {
        return INTERMEDIATE.stream().anyMatch(name::startsWith);
    }

    private static List<String> allFixtures() throws IOException {
        try (Stream<Path> files = Files.list(FIXTURES)) {
            return files.map(file -> file.getFileName().toString().replace(".tar.xz", ""))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the servers after their second start. */
    private AutoCloseable upgrade(ReleasedFeatures features, Callable<AutoCloseable> start) throws Exception {
        AutoCloseable first = start.call();
        try (first;
                TernMQ mq = features.open()) {
            features.assertUnchanged();
            assertThat(mq.admin().finalizeUpgrade()).isEqualTo(number("level") < FeatureLevel.NEWEST.number());
            features.assertUnchanged();
        }
        AutoCloseable servers = start.call();
        try (TernMQ mq = features.open()) {
            assertThat(mq.admin().featureLevel()).isEqualTo(FeatureLevel.NEWEST.number());
            features.assertUnchanged();
            features.assertUsable();
        } catch (Exception | AssertionError failure) {
            servers.close();
            throw failure;
        }
        return servers;
    }

    private void assertRestores(ReleasedFeatures features, String backups) throws Exception {
        InProcessTern.run(List.of("backup", "verify", backups));
        InProcessTern.run(List.of("restore", backups, "--data", directory + "/restored"));
        if (number("shards") > 1) { // as after a crash between the migrations of two shards
            ShardSettings shard = EngineSettings.shard(settings("restored", 0));
            var first = DiskDirectory.open(directory.resolve("restored/shard-0"));
            Shard.open(shard, first, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, ShardListener.NO_OP)
                    .close();
        }
        upgrade(features, () -> TernServer.start(settings("restored", 0))).close();
    }

    private AutoCloseable startCluster() throws Exception {
        String nodes =
                String.join(",", PORTS.stream().map(port -> "127.0.0.1:" + port).toList());
        List<FutureTask<ClusteredServer>> starts = new ArrayList<>();
        for (int node = 0; node < PORTS.size(); node++) {
            ServerConfig settings = settings(
                    "" + node,
                    node,
                    "cluster.nodes=" + nodes,
                    "cluster.shards=" + number("shards"),
                    "cluster.election-timeout=5s", // the nodes share a busy JVM with other tests
                    "cluster.balance-delay=1h");
            starts.add(new FutureTask<>(() -> ClusteredServer.start(settings)));
            new Thread(starts.get(node), "start-" + node).start();
        }
        List<ClusteredServer> servers = new ArrayList<>();
        for (FutureTask<ClusteredServer> start : starts) {
            servers.add(start.get());
        }
        ReleasedFeatures.eventually(() -> assertThat(servers).allMatch(ClusteredServer::isReady));
        return () -> CompletableFuture.allOf(servers.stream()
                        .map(server -> CompletableFuture.runAsync(server::close, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private ServerConfig settings(String data, int node, String... more) {
        int port = PORTS.get(node);
        var reader = new SettingsReader();
        Stream.concat(
                        Stream.of(
                                "data.dir=" + directory.resolve(data),
                                "nameserver.port=0",
                                "broker.port=" + port,
                                "kafka.port=" + (port - 5),
                                "mqtt.port=" + (port - 4),
                                "grpc.enabled=false",
                                "http.enabled=false",
                                "log.segment-size=1MiB",
                                "log.reserve-size=1MiB",
                                "log.retention-time=3650d",
                                "kafka.offsets-retention=3650d",
                                "kafka.transactional-id-retention=3650d"),
                        Stream.of(more))
                .map(setting -> setting.split("=", 2))
                .forEach(setting -> reader.text(setting[0], setting[1], "test"));
        return reader.settings();
    }

    private String backups() {
        return directory.resolve("backups").toString();
    }

    private String[] continuousBackups() {
        return new String[] {"backup.destination=" + backups(), "backup.continuous=true"};
    }

    private ReleasedFeatures unpack(String name) throws Exception {
        for (String program : List.of("xz", "mosquitto_sub")) {
            assumeTrue(SearchPath.find(program).isPresent(), program + " is not installed");
        }
        run("tar", "-xoJf", FIXTURES.resolve(name + ".tar.xz").toString(), "-C", directory.toString());
        fixture.load(new StringReader(Files.readString(directory.resolve("fixture.properties"))));
        return new ReleasedFeatures(
                PORTS.get(0),
                (int) number("level"),
                !name.endsWith("encrypted"),
                Boolean.parseBoolean(fixture.getProperty("pages")));
    }

    private Instant written() {
        return Instant.ofEpochSecond(number("time"));
    }

    private long number(String property) {
        return Long.parseLong(fixture.getProperty(property));
    }

    /** Returns the output of a program, which must succeed. */
    static String run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command[0], output).isZero();
        return output;
    }
}
