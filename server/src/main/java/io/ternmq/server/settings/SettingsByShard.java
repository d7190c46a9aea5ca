package io.ternmq.server.settings;

import static io.ternmq.cluster.config.ShardSpec.PORTS_APART;

import io.ternmq.protocol.file.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Derives the settings of each shard on a node. Shard 0 uses the node's settings unchanged. Every other shard gets its
 * own ports, directory and broker name, like a separate server.
 */
public final class SettingsByShard {
    private static final int PORT_MAX = 65_535;

    private SettingsByShard() {}

    /** @throws SettingException if the shards' ports would exceed the port range */
    public static void check(ServerConfig config, int count) {
        int last = config.get(ServerSetting.BROKER_PORT) + (count - 1) * PORTS_APART + 1;
        if (last > PORT_MAX) {
            throw new SettingException(ServerSetting.BROKER_PORT.key() + ": " + config.get(ServerSetting.BROKER_PORT)
                    + " (expected: a port low enough for " + count + " shards, which are " + PORTS_APART
                    + " ports apart)");
        }
    }

    /**
     * @throws SettingException if the data directory contains more than {@code count} shards; the messages in the
     *     extra shards would be inaccessible
     */
    public static void checkDirectory(ServerConfig config, int count) {
        Path next = DataDirectory.ofShard(Path.of(config.get(ServerSetting.DATA_DIR)), count);
        // A directory with Raft state belongs to a shard that this node was adding.
        if (Files.exists(DataDirectory.shard(next)) && !Files.exists(DataDirectory.cluster(next))) {
            throw new SettingException(ServerSetting.CLUSTER_SHARDS.key() + ": " + count
                    + " (expected: more, since the data directory contains " + next + ")");
        }
    }

    /**
     * Returns the number of shards of a server without a cluster. Changes nothing.
     *
     * @throws SettingException if there are several shards and the broker or gRPC port is not fixed, or if the data
     *     directory has fewer shards than configured
     */
    public static int standaloneCount(ServerConfig config) {
        return standaloneCount(config, Path.of(config.get(ServerSetting.DATA_DIR)));
    }

    /** Like {@link #standaloneCount(ServerConfig)}, for logs that are in another directory as yet. */
    public static int standaloneCount(ServerConfig config, Path data) {
        int configured = config.get(ServerSetting.SHARDS);
        int stored = DataDirectory.shards(data).size();
        int count = Math.max(configured, stored);
        if (count > 1) {
            check(config, count);
            requireFixedPorts(config);
        }
        if (stored < configured && Files.exists(DataDirectory.shard(data))) {
            throw new SettingException(ServerSetting.SHARDS.key() + ": " + configured + " (expected: " + stored
                    + ", the number of shards in " + data + "; to add one, run 'tern cluster add-shard')");
        }
        return count;
    }

    /**
     * Returns the settings of each shard of a server without a cluster. If the server is new, also creates the shards'
     * directories.
     *
     * @throws SettingException as {@link #standaloneCount} does
     */
    public static List<ShardPlan> standalone(ServerConfig config, ShardPlan first) throws IOException {
        int count = standaloneCount(config);
        Path data = Path.of(config.get(ServerSetting.DATA_DIR));
        for (int number = DataDirectory.shards(data).size(); number < count; number++) {
            OwnerOnly.createDirectories(DataDirectory.ofShard(data, number));
        }
        return IntStream.range(0, count)
                .mapToObj(number -> number == 0 ? first : ShardPlan.of(number, of(config, number)))
                .toList();
    }

    static void requireFixedPorts(ServerConfig config) {
        requireFixed(config, ServerSetting.BROKER_PORT);
        if (config.get(ServerSetting.GRPC_ENABLED)) {
            requireFixed(config, ServerSetting.GRPC_PORT);
        }
    }

    private static void requireFixed(ServerConfig config, Setting<Integer> port) {
        if (config.get(port) == 0) {
            throw new SettingException(port.key() + ": '0' (expected: a fixed port with several shards)");
        }
    }

    /** Derives the settings of shard {@code number} from those of shard 0. */
    public static ServerConfig of(ServerConfig config, int number) {
        int portOffset = number * PORTS_APART;
        Path node = Path.of(config.get(ServerSetting.DATA_DIR));
        String keyFile = config.get(ServerSetting.ACCESS_KEY_FILE);
        return config.with(
                        ServerSetting.DATA_DIR,
                        DataDirectory.ofShard(node, number).toString())
                .with(ServerSetting.NAME_SERVER_PORT, 0)
                .with(ServerSetting.BROKER_PORT, config.get(ServerSetting.BROKER_PORT) + portOffset)
                .with(ServerSetting.GRPC_PORT, shiftPort(config.get(ServerSetting.GRPC_PORT), portOffset))
                .with(ServerSetting.HTTP_PORTS, shiftPorts(config.get(ServerSetting.HTTP_PORTS), portOffset))
                // Only shard 0 serves MQTT, because an MQTT client connects to a single server address.
                .with(ServerSetting.MQTT_ENABLED, false)
                .with(ServerSetting.BROKER_NAME, brokerName(config.get(ServerSetting.BROKER_NAME), number))
                .with(
                        ServerSetting.ACCESS_KEY_FILE,
                        keyFile.isEmpty() ? DataDirectory.secretKey(node).toString() : keyFile)
                .with(
                        ServerSetting.CREATE_TOPICS,
                        // Only the metadata shard (shard 0) creates topics; the other shards copy the topic
                        // definitions from it.
                        false);
    }

    public static String brokerName(String baseName, int number) {
        return number == 0 ? baseName : baseName + "-shard-" + number;
    }

    static PortList shiftPorts(PortList list, int portOffset) {
        return new PortList(
                list.ports().stream().map(port -> shiftPort(port, portOffset)).toList(), list.allowsFallback());
    }

    private static int shiftPort(int port, int portOffset) {
        return port == 0 ? 0 : port + portOffset;
    }
}
