package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Setting;
import io.ternmq.server.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** An in-process server with its own directory and free ports, shared by the tests of a class. */
final class RemoteServer implements BeforeAllCallback, AfterAllCallback {
    /** A shard also listens just below its port, as RocketMQ's brokers do. */
    private static final int PORTS_BELOW = 5;

    private final Map<Setting<?>, String> settings;
    private @Nullable Path data;
    private @Nullable TernServer server;

    RemoteServer() {
        this(Map.of());
    }

    /** @param settings settings other than the directory and ports */
    RemoteServer(Map<Setting<?>, String> settings) {
        this.settings = settings;
    }

    /** Each further shard listens ten ports above the one before, so the first port cannot be left to the system. */
    static RemoteServer withShards(int count) {
        return new RemoteServer(Map.of(
                ServerSetting.SHARDS, Integer.toString(count),
                ServerSetting.BROKER_PORT, Integer.toString(FreePorts.take(10 * count) + PORTS_BELOW),
                ServerSetting.GRPC_ENABLED, "false"));
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        data = Files.createTempDirectory("ternmq-contract");
        SettingsReader reader = new SettingsReader()
                .value(ServerSetting.DATA_DIR, data.toString(), "test")
                .value(ServerSetting.NAME_SERVER_PORT, "0", "test")
                .value(ServerSetting.BROKER_PORT, "0", "test")
                .value(ServerSetting.GRPC_PORT, "0", "test");
        settings.forEach((setting, value) -> reader.value(setting, value, "test"));
        server = TernServer.start(reader.settings());
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (server != null) {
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
        return "tern://127.0.0.1:" + Objects.requireNonNull(server, "server").nameServerPort();
    }
}
