package io.ternmq.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.registry.Discovery;
import io.ternmq.registry.RegistryAccess;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.registry.ServiceAddress;
import io.ternmq.registry.ServiceInstance;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.TernServer;
import io.ternmq.server.cli.DocumentedExample;
import io.ternmq.server.registry.RegistryFixture.Kind;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.SettingsReader;
import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Servers and clients that find each other in each registry, and servers that read their settings there. The rows of a
 * test run side by side, because they mostly wait.
 */
@Tag("soak")
class RegistryTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);

    @TempDir
    private Path folder;

    /** The build cannot install Nacos, so a real one is tested only on request. */
    static Stream<Kind> registries() {
        return Stream.of(Kind.values()).filter(kind -> kind != Kind.REAL_NACOS || !NacosStub.REAL_ADDRESS.isEmpty());
    }

    @Test
    @SuppressWarnings("try") // the registration is only held
    void aTimeToLiveThatZooKeeperShortensIsReported() throws Exception {
        var log = new ListAppender<ILoggingEvent>();
        log.list = new CopyOnWriteArrayList<>();
        var logger = (Logger) LoggerFactory.getLogger("io.ternmq.registry");
        log.start();
        logger.addAppender(log);
        try (RegistryFixture registry = Kind.ZOOKEEPER.start(folder, null);
                RegistryRegistration registration = RegistryRegistration.start(
                        ServiceAddress.parse(registry.address("shop")),
                        RegistryAccess.read(Map.of()),
                        Duration.ofHours(1),
                        () -> new ServiceInstance("10.0.0.1", 1, true, Map.of()))) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(log.list)
                            .anyMatch(event -> event.getFormattedMessage().contains("maxSessionTimeout")));
        } finally {
            logger.detachAppender(log);
        }
    }

    /** One life of a client, with the registry gone in between, and all servers replaced. */
    @ParameterizedTest
    @MethodSource("registries")
    @Execution(ExecutionMode.CONCURRENT)
    void aRunningClientFollowsItsServersWhateverHappensToTheRegistry(Kind kind) throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        try (RegistryFixture registry = kind.start(folder, null);
                TernMQ mq = TernMQ.at("tern+" + registry.address("shop"))
                        .set("registry.credentials", registry.credentials())
                        .open()) {
            mq.consumer("billing")
                    .on("orders", order -> received.add(order.text()))
                    .start();
            try (ServerFixture old = server(registry, "old")) {
                sendUntilReceived(mq, "first", received);
                if (kind == Kind.CONSUL) {
                    DocumentedExample.run(
                            "docs/operate/registry.md",
                            old.address(),
                            Map.of("consul://localhost:8500/ternmq", registry.address("shop")));
                }
                registry.kill();
                sendUntilReceived(mq, "without a registry", received);
                registry.startEmpty();
                assertThat(old.server().isReady()).isTrue();
            }
            try (ServerFixture successor = server(registry, "new")) {
                sendUntilReceived(mq, "to the successor", received);
                try (TernMQ direct = PatientClient.open("tern://" + successor.address())) {
                    assertThat(direct.admin().topics()).contains("orders");
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("registries")
    @Execution(ExecutionMode.CONCURRENT)
    void readyServersAreDiscoveredOverTlsOnlyWithCredentials(Kind kind) throws Exception {
        PemFiles pem = PemFiles.make(folder, "registry", System.currentTimeMillis());
        PemFiles other = PemFiles.make(folder, "other", System.currentTimeMillis());
        Path both = Files.writeString(
                folder.resolve("both.pem"),
                "\uFEFF" + Files.readString(pem.certificate()) + Files.readString(pem.key()));
        try (RegistryFixture registry = kind.start(folder, pem)) {
            registry.secure();
            ServiceAddress address = ServiceAddress.parse(registry.address("shop"));
            Map<String, String> settings = Map.of(
                    "registry.credentials", registry.credentials(),
                    "registry.tls-authorities", pem.certificate().toString(),
                    "registry.tls-certificate", both.toString(),
                    "registry.tls-key", both.toString());
            RegistryAccess access = RegistryAccess.read(settings);
            // In ZooKeeper a certificate is an identity of its own, which may use what it has created.
            Map<String, String> own = new HashMap<>(settings);
            Map<String, String> foreign = new HashMap<>(settings);
            if (kind == Kind.ZOOKEEPER) {
                own.remove("registry.credentials");
                foreign.keySet().removeAll(List.of("registry.tls-certificate", "registry.tls-key"));
            }
            AtomicBoolean isReady = new AtomicBoolean(true);
            RegistryRegistration follower = RegistryRegistration.start(
                    address, access, TIME_TO_LIVE, () -> new ServiceInstance("10.0.0.1", 1, true, Map.of()));
            RegistryRegistration leader = RegistryRegistration.start(
                    address,
                    access,
                    TIME_TO_LIVE,
                    () -> new ServiceInstance("10.0.0.2", 2, isReady.get(), Map.of("role", "leader")));
            try (follower;
                    leader;
                    var discovery = new Discovery(address, RegistryAccess.read(own));
                    var stranger = new Discovery(address, with(foreign, "registry.credentials", "nacos:wrong"));
                    var distrustful = new Discovery(
                            address,
                            with(
                                    settings,
                                    "registry.tls-authorities",
                                    other.certificate().toString()))) {
                var _ = distrustful.servers(); // starts the lookup, which takes a timeout to fail with ZooKeeper
                awaitPorts(discovery, 2, 1);
                // The first lookup may time out on a busy machine, before it is rejected.
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThatThrownBy(stranger.servers()::join)
                                .hasMessageContaining(address.toString())
                                .hasMessageFindingMatch("ACL not found|authentication failed|NoAuth|login failed")
                                .hasMessageNotContaining("wrong"));
                isReady.set(false);
                awaitPorts(discovery, 1);
                isReady.set(true);
                awaitPorts(discovery, 2, 1);
                follower.close();
                awaitPorts(discovery, 2);
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThatThrownBy(distrustful.servers()::join)
                                .hasMessageFindingMatch("is not trusted|TLS handshake"));
            }
        }
    }

    private static RegistryAccess with(Map<String, String> settings, String name, String value) {
        Map<String, String> changed = new HashMap<>(settings);
        changed.put(name, value);
        return RegistryAccess.read(changed);
    }

    private static void awaitPorts(Discovery discovery, Integer... ports) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(discovery.servers().get())
                        .extracting(ServiceInstance::port)
                        .containsExactly(ports));
    }

    @ParameterizedTest
    @MethodSource("registries")
    @Execution(ExecutionMode.CONCURRENT)
    void aServerFollowsItsSettingsAndStartsWithTheLastGoodOnesWhileTheRegistryIsDown(Kind kind) throws Exception {
        var log = new ListAppender<ILoggingEvent>();
        log.list = new CopyOnWriteArrayList<>();
        var logger = (Logger) LoggerFactory.getLogger("io.ternmq");
        log.start();
        logger.addAppender(log);
        try (RegistryFixture registry = kind.start(folder, null)) {
            registry.secure();
            String address = registry.address("shop.properties");
            assertThatThrownBy(() -> settings(registry)).hasMessageContainingAll(address, "no such key");

            registry.put("shop.properties", "# 设置\nbroker.name=first\nlog.retention-time=1d\nconnection.count-max=7");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> settings(registry) != null);
            try (TernServer server = TernServer.start(settings(registry))) {
                assertThat(setting(server, "log.retention-time")).isEqualTo("1d " + address);
                assertThat(setting(server, "connection.count-max")).isEqualTo("99 --set");

                registry.put("shop.properties", "broker.name=second\nlog.retention-time=2d");
                await().atMost(PATIENCE).until(() -> setting(server, "log.retention-time"), ("2d " + address)::equals);
                assertThat(setting(server, "broker.name")).startsWith("first");

                registry.put("shop.properties", "log.retention-time=3d\nstore.url=postgresql://db?password=hunter2");
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(log.list)
                                .anyMatch(line -> line.getFormattedMessage()
                                        .matches("Rejected.*" + Pattern.quote(address) + ".*store.url.*")));
                assertThat(setting(server, "log.retention-time")).startsWith("2d");

                registry.put("shop.properties", "log.retention-time=4d\nbackup.interval=1h");
                await().atMost(PATIENCE)
                        .until(() -> setting(server, "log.retention-time").startsWith("4d")
                                || log.list.stream()
                                        .map(ILoggingEvent::getFormattedMessage)
                                        .anyMatch(
                                                line -> line.contains(address) && line.contains("backup.destination")));
            }
            registry.put("shop.properties", "server.shards=3");
            await().atMost(PATIENCE).until(() -> settings(registry).get(ServerSetting.SHARDS) == 3);
            ServerConfig unusable = settings(registry);
            assertThatThrownBy(() -> TernServer.start(unusable)).hasMessageContaining("expected");
            assertThat(unusable.recovery().orElseThrow()).contains(address, "--config", "last-good-settings");

            registry.kill();
            try (TernServer server = TernServer.start(settings(registry))) {
                assertThat(server.settings().recovery()).isEmpty();
                assertThat(setting(server, "broker.name")).isEqualTo("first " + address + " (last good copy)");
                assertThat(setting(server, "log.retention-time")).startsWith("2d");
            }
            assertThat(log.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .anyMatch(line -> line.contains(address) && line.endsWith("at the next start: [broker.name]"))
                    .noneMatch(line -> line.contains("hunter2") || line.contains(registry.credentials()));
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void aClusterNodeIsDefinedByItsSettingsInTheRegistryAndFollowsThem() throws Exception {
        int port = NodePorts.find(1).get(0);
        try (RegistryFixture registry = Kind.NACOS_3.start(folder, null)) {
            String address = registry.address("shop.properties");
            String cluster = "cluster.nodes=127.0.0.1:" + port + "\nregistry.address=" + registry.address("shop");
            registry.put("shop.properties", cluster);
            ServerConfig config = reader(registry)
                    .text("broker.port", Integer.toString(port), "--set")
                    .text("http.port", Integer.toString(port - 3), "--set")
                    .settings();
            try (ClusteredServer node = ClusteredServer.start(config);
                    var discovery = new Discovery(
                            ServiceAddress.parse(registry.address("shop")), RegistryAccess.read(Map.of()))) {
                awaitPorts(discovery, node.config().cluster().own().port());
                registry.put("shop.properties", cluster + "\nlog.retention-time=2d");
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> setting(port - 3, "log.retention-time"), ("2d " + address)::equals);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "data.dir=/elsewhere, data.dir in nacos://",
        "hunter2, is no setting",
        "registry.credentials=me:hunter2, unknown setting 'registry.credentials'",
        "registry.address=etcd://me:hunter2@db, etcd://...@db",
        "tls.certificate=only.pem, tls.key"
    })
    void settingsThatCannotWorkStopTheFirstStartAndRevealNoSecret(String text, String reason) throws Exception {
        try (RegistryFixture registry = Kind.NACOS_2.start(folder, null)) {
            registry.put("shop.properties", text);
            assertThatThrownBy(() -> settings(registry))
                    .isInstanceOf(SettingException.class)
                    .hasMessageContaining(reason)
                    .hasMessageNotContaining("hunter2");
            assertThat(folder.resolve("data")).doesNotExist();
        }
    }

    private ServerConfig settings(RegistryFixture registry) throws IOException {
        return reader(registry).settings();
    }

    private SettingsReader reader(RegistryFixture registry) throws IOException {
        var reader = new SettingsReader()
                .text("log.retention-time", "9d", "an earlier file")
                .config(registry.address("shop.properties"));
        Map.of(
                        "data.dir",
                        folder.resolve("data").toString(),
                        "registry.credentials-file",
                        credentialsFile(registry).toString(),
                        "nameserver.port",
                        "0",
                        "broker.port",
                        "0",
                        "http.port",
                        "0",
                        "kafka.port",
                        "0",
                        "grpc.enabled",
                        "false",
                        "mqtt.enabled",
                        "false",
                        "connection.count-max",
                        "99")
                .forEach((key, value) -> reader.text(key, value, "--set"));
        return reader;
    }

    /** Returns the value and its source. */
    private static String setting(TernServer server, String key) throws IOException {
        return setting(server.httpPorts().get(0), key);
    }

    private static String setting(int httpPort, String key) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + httpPort + "/api/v1/settings");
        try (InputStream in = uri.toURL().openStream()) {
            return new ObjectMapper()
                    .readTree(in)
                    .get("items")
                    .valueStream()
                    .filter(setting -> setting.get("key").asText().equals(key))
                    .map(setting -> setting.get("value").asText() + " "
                            + setting.get("source").asText())
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void logsInAgainWhenAChangeOfUsersInvalidatesEtcdsJwt() throws Exception {
        try (RegistryProcess etcd = RegistryProcess.startEtcdWithJwt(folder)) {
            etcd.secure();
            Map<String, String> access = Map.of("registry.credentials", etcd.credentials());
            AtomicInteger port = new AtomicInteger(1);
            ServiceAddress address = ServiceAddress.parse(etcd.address("shop"));
            RegistryRegistration registryRegistration = RegistryRegistration.start(
                    address,
                    RegistryAccess.read(access),
                    Duration.ofSeconds(3),
                    () -> new ServiceInstance("127.0.0.1", port.get(), true, Map.of()));
            try (registryRegistration) {
                await().atMost(PATIENCE).until(() -> etcd.hasKey("shop/127.0.0.1:1"));

                etcd.addUser("newcomer");
                port.set(2);

                await().atMost(PATIENCE).until(() -> etcd.hasKey("shop/127.0.0.1:2"));
            }
        }
    }

    private Path credentialsFile(RegistryFixture registry) throws IOException {
        return Files.writeString(folder.resolve("credentials"), registry.credentials() + "\n");
    }

    private ServerFixture server(RegistryFixture registry, String name) throws IOException {
        return ServerFixture.start(
                folder.resolve(name),
                "broker.port=" + NodePorts.find(1).get(0),
                "registry.address=" + registry.address("shop"),
                "registry.credentials-file=" + credentialsFile(registry),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false");
    }

    private static void sendUntilReceived(TernMQ mq, String text, List<String> received) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            mq.send(Message.to("orders").body(text));
            return true;
        });
        await().atMost(PATIENCE).until(() -> received.contains(text));
    }
}
