package io.ternmq.contract.model;

import io.ternmq.Credentials;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.standby.Feed;
import io.ternmq.backup.standby.Promotion;
import io.ternmq.backup.standby.Standby;
import io.ternmq.contract.Link;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.server.ShardOutages;
import io.ternmq.server.TernServer;
import io.ternmq.server.cli.InProcessTern;
import io.ternmq.server.settings.EngineSettings;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingsReader;
import io.ternmq.web.SecretKeyFile;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** The in-process server of one run, with the settings and users that its rows need. */
final class Server implements AutoCloseable {

    /** A thread has one run at a time, and ports cannot be given back. */
    private static final ThreadLocal<Integer> PORTS = ThreadLocal.withInitial(() -> FreePorts.take(30) + 5);

    /** The address of the links, which listen on the server's port numbers. */
    private static final String LINKED_HOST = "127.0.0.2";

    private final int port = PORTS.get();
    private final Set<Row> rows;
    private final Path folder;
    private final Map<User, Credentials> credentials = new EnumMap<>(User.class);
    private final List<Link> links = new ArrayList<>();
    private final @Nullable Provider provider;
    private final String host;
    private Path data;
    private TernServer server;

    Server(Set<Row> rows, Path folder, AtomicReference<Link.@Nullable Fault> armed) throws Exception {
        this.rows = rows;
        this.folder = Files.createDirectories(folder);
        if (rows.contains(Row.LOW_DISK)) {
            LowDisk.mount(folder);
        }
        boolean hasLinks = rows.contains(Row.LOST_RESPONSE) || rows.contains(Row.LATE_REQUEST);
        host = hasLinks ? LINKED_HOST : "127.0.0.1";
        provider = rows.contains(Row.EXPIRING_LOGIN) ? new Provider() : null;
        data = folder.resolve("data");
        server = TernServer.start(settings());
        if (hasLinks) {
            for (int shard = 0; shard < shardCount(); shard++) {
                for (int each = port + 10 * shard - 5; each <= port + 10 * shard; each++) {
                    links.add(new Link(new InetSocketAddress(host, each), each, armed));
                }
            }
        }
        if (hasUsers()) {
            createUsers();
        }
    }

    private int shardCount() {
        return rows.contains(Row.SHARDED) ? 3 : 1;
    }

    boolean hasUsers() {
        return Stream.of(Row.STORED_QUOTA, Row.RATE_QUOTA, Row.EXPIRING_LOGIN, Row.SECOND_TEAM, Row.NEW_LOGIN)
                .anyMatch(rows::contains);
    }

    private ServerConfig settings() {
        Map<String, Object> values = new HashMap<>(Map.of(
                "data.dir",
                data,
                "server.shards",
                shardCount(),
                "server.advertise",
                host,
                "nameserver.port",
                0,
                "broker.port",
                port,
                "grpc.enabled",
                false,
                "log.segment-size",
                "8MiB",
                "transaction.timeout",
                "1s",
                "transaction.check-interval",
                "1s"));
        values.put("kafka.enabled", rows.contains(Row.KAFKA));
        values.put("kafka.port", kafkaPort());
        values.put("mqtt.enabled", rows.contains(Row.MQTT) || rows.contains(Row.MQTT_SESSION));
        values.put("mqtt.port", mqttPort());
        values.put("http.enabled", rows.contains(Row.HTTP));
        values.put("http.port", httpPort());
        values.put("access", hasUsers() ? "required" : "auto");
        values.put("backup.continuous", rows.contains(Row.SITE_SWITCH));
        if (rows.contains(Row.RESTORE) || rows.contains(Row.SITE_SWITCH)) {
            values.put("backup.destination", backups());
        }
        if (rows.contains(Row.SHORT_RETENTION)) {
            values.putAll(
                    Map.of("log.retention-time", "2s", "log.segment-size", "2MiB", "log.checkpoint-interval", "2s"));
        }
        if (provider != null) {
            values.putAll(Map.of("oidc.issuer", provider.issuer(), "oidc.audience", "ternmq"));
        }
        var reader = new SettingsReader();
        values.forEach((key, value) -> reader.text(key, value.toString(), "test"));
        return reader.settings();
    }

    private void createUsers() throws IOException {
        Files.copy(data.resolve("admin.credentials"), credentialsFile(User.OPERATOR));
        for (User user : User.values()) {
            if (user == User.SHOP_SERVICE) {
                tern("user", "create", user.login());
                credentials.put(user, new Credentials("service", "secret"));
            } else {
                if (user != User.OPERATOR) {
                    tern("user", "create", user.login(), "--save", credentialsFile(user));
                }
                var file = new Properties();
                file.load(new StringReader(Files.readString(credentialsFile(user))));
                credentials.put(user, new Credentials(file.getProperty("user"), file.getProperty("secret")));
            }
            if (user != User.OPERATOR) {
                String own = user.prefix() + '*';
                tern("grant", "add", user.login(), "--send", own, "--receive", own, "--group", own);
            }
        }
    }

    Path credentialsFile(User user) {
        return folder.resolve(user + ".credentials");
    }

    Optional<Credentials> credentials(User user) {
        return Optional.ofNullable(credentials.get(user));
    }

    /** Returns the settings that a Java client needs to log in, beside its credentials. */
    Map<String, String> loginSettings(User user) {
        return user == User.SHOP_SERVICE && provider != null ? Map.of("oauth.issuer", provider.issuer()) : Map.of();
    }

    /** Runs a command as the operator, and returns its output. */
    String tern(Object... words) {
        List<Object> command = new ArrayList<>(List.of(words));
        command.addAll(List.of("--connect", host + ':' + port, "--timeout", "60s"));
        if (hasUsers()) {
            command.addAll(List.of("--credentials", credentialsFile(User.OPERATOR)));
        }
        return InProcessTern.run(command.stream().map(Object::toString).toList());
    }

    String address() {
        return "tern://" + host + ':' + port;
    }

    int kafkaPort() {
        return port - 5;
    }

    int mqttPort() {
        return port - 4;
    }

    int httpPort() {
        return port - 3;
    }

    Path folder() {
        return folder;
    }

    Path backups() {
        return folder.resolve("backups");
    }

    Path data() {
        return data;
    }

    /** Promotes a new standby in the directory, and starts the server there. */
    void switchSite(Path directory) throws IOException {
        Files.createDirectories(directory);
        if (Files.exists(data.resolve("access.key"))) {
            Files.copy(data.resolve("access.key"), directory.resolve("access.key"));
        }
        var key = new SecretKeyFile(directory.resolve("access.key"));
        EpochClock clock = SystemEpochClock.INSTANCE;
        var surroundings = new Standby.Surroundings(
                EngineSettings.shard(settings()),
                offered -> key.reload(),
                (logs, catalog) -> {},
                Runnable::run,
                clock,
                SystemNanoClock.INSTANCE);
        Feed feed = Feed.ofStore(() -> BackupStore.of(backups().toString(), clock), "", clock);
        try (Standby standby = Objects.requireNonNull(Standby.open(directory, feed, surroundings))) {
            stepUntil(standby, () -> standby.status().isHealthy());
            CompletableFuture<Promotion.Result> promotion = standby.promote(Promotion.Mode.PLANNED);
            stepUntil(standby, promotion::isDone);
            var _ = promotion.join();
        }
        restartIn(directory);
    }

    private static void stepUntil(Standby standby, BooleanSupplier condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> standby.step() >= 0 && condition.getAsBoolean());
    }

    /** Leaves the last shard without a leader, until the next restart. */
    void loseShard() {
        ShardOutages.begin(server, shardCount() - 1);
    }

    /** Stops the server, and starts it on a directory, which may be the same. */
    void restartIn(Path directory) throws IOException {
        server.close();
        data = directory;
        server = TernServer.start(settings());
    }

    @Override
    public void close() throws IOException {
        links.forEach(Link::close);
        server.close();
        if (provider != null) {
            provider.close();
        }
        if (rows.contains(Row.LOW_DISK)) {
            LowDisk.unmount(folder);
        }
    }
}
