package io.ternmq.contract;

import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Setting;
import io.ternmq.server.settings.SettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** An in-process server or cluster with its own directory and free ports, shared by the tests of a class. */
final class RemoteServer implements BeforeAllCallback, AfterAllCallback {
    /** A shard also listens just below its port, as RocketMQ's brokers do. */
    private static final int PORTS_BELOW = 5;

    private static final int PORTS_OF_A_SHARD = 10;
    private static final int CLUSTER_SIZE = 3;

    private final Map<Setting<?>, String> settings;
    private final boolean isCluster;
    private final List<AutoCloseable> servers = new ArrayList<>();
    private @Nullable Path data;
    private String address = "";

    RemoteServer() {
        this(Map.of());
    }

    /** @param settings settings other than the directory and ports */
    RemoteServer(Map<Setting<?>, String> settings) {
        this(settings, false);
    }

    private RemoteServer(Map<Setting<?>, String> settings, boolean isCluster) {
        this.settings = settings;
        this.isCluster = isCluster;
    }

    /** Returns three nodes with three shards. Their leaders do not change, even on a busy machine. */
    static RemoteServer cluster() {
        return new RemoteServer(
                Map.of(
                        ServerSetting.CLUSTER_SHARDS,
                        Integer.toString(CLUSTER_SIZE),
                        ServerSetting.CLUSTER_ELECTION_TIMEOUT,
                        "10s",
                        ServerSetting.CLUSTER_BALANCE_DELAY,
                        "1h",
                        ServerSetting.HTTP_ENABLED,
                        "false",
                        ServerSetting.MQTT_ENABLED,
                        "false",
                        ServerSetting.KAFKA_ENABLED,
                        "false",
                        ServerSetting.GRPC_ENABLED,
                        "false"),
                true);
    }

    /** Each further shard listens ten ports above the one before, so the first port cannot be left to the system. */
    static RemoteServer withShards(int count) {
        return new RemoteServer(Map.of(
                ServerSetting.SHARDS, Integer.toString(count),
                ServerSetting.BROKER_PORT, Integer.toString(firstPort(count)),
                ServerSetting.GRPC_ENABLED, "false"));
    }

    private static int firstPort(int shardCount) {
        return FreePorts.take(PORTS_OF_A_SHARD * shardCount) + PORTS_BELOW;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        if (!context.getEnclosingTestClasses().isEmpty()) {
            return; // nested classes share the server
        }
        data = Files.createTempDirectory("ternmq-contract");
        if (isCluster) {
            startCluster(data);
        } else {
            TernServer server = TernServer.start(reader(data, 0).settings());
            servers.add(server);
            address = "tern://127.0.0.1:" + server.nameServerPort();
        }
    }

    private void startCluster(Path folder) throws Exception {
        List<Integer> ports = Stream.generate(() -> firstPort(CLUSTER_SIZE))
                .limit(CLUSTER_SIZE)
                .toList();
        String nodes = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<FutureTask<ClusteredServer>> starts = new ArrayList<>();
        for (int port : ports) {
            SettingsReader reader =
                    reader(folder.resolve("node" + port), port).value(ServerSetting.CLUSTER_NODES, nodes, "test");
            var start = new FutureTask<>(() -> ClusteredServer.start(reader.settings()));
            new Thread(start).start(); // a start waits for the other nodes
            starts.add(start);
        }
        for (FutureTask<ClusteredServer> start : starts) {
            servers.add(start.get());
        }
        address = "tern://" + nodes;
        await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> {
            try (TernMQ mq = queue().open()) {
                return mq.admin().health().status() == Health.Status.UP;
            }
        });
    }

    private SettingsReader reader(Path directory, int port) {
        SettingsReader reader = new SettingsReader()
                .value(ServerSetting.DATA_DIR, directory.toString(), "test")
                .value(ServerSetting.NAME_SERVER_PORT, "0", "test")
                .value(ServerSetting.BROKER_PORT, Integer.toString(port), "test")
                .value(ServerSetting.GRPC_PORT, "0", "test");
        settings.forEach((setting, value) -> reader.value(setting, value, "test"));
        return reader;
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (!context.getEnclosingTestClasses().isEmpty()) {
            return;
        }
        for (AutoCloseable server : servers) {
            server.close();
        }
        try (Stream<Path> files = Files.walk(Objects.requireNonNull(data, "data"))) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        }
    }

    TernMQBuilder queue() {
        return queueAt(address());
    }

    /** Returns a builder whose requests outlast the pauses of a busy machine. */
    static TernMQBuilder queueAt(String address) {
        return TernMQ.at(address).set("request.timeout", "20s");
    }

    /** Returns the address for {@code TernMQ.open}. */
    String address() {
        return address;
    }
}
