package io.ternmq.server;

import static io.ternmq.cluster.config.ShardSpec.PORTS_APART;

import io.ternmq.log.storage.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Derives the settings of each shard on a node. Shard 0 uses them unchanged; every other shard gets its own ports,
 * directory and broker name, like a separate server.
 */
final class SettingsByShard {
    private static final int PORT_MAX = 65_535;

    private SettingsByShard() {}

    /** @throws SettingException if the shards' ports would exceed the port range */
    static void check(ServerConfig serverConfig, int count) {
        int last = serverConfig.get(ServerSetting.BROKER_PORT) + (count - 1) * PORTS_APART + 1;
        if (last > PORT_MAX) {
            throw new SettingException(
                    ServerSetting.BROKER_PORT.key() + ": " + serverConfig.get(ServerSetting.BROKER_PORT)
                            + " (expected: a port low enough for " + count + " shards, which are " + PORTS_APART
                            + " ports apart)");
        }
    }

    /** @throws SettingException if the data directory contains more shards, whose messages would be inaccessible */
    static void checkDirectory(ServerConfig serverConfig, int count) {
        Path next = DataDirectory.ofShard(Path.of(serverConfig.get(ServerSetting.DATA_DIR)), count);
        if (Files.exists(next)) {
            throw new SettingException(ServerSetting.CLUSTER_SHARDS.key() + ": " + count
                    + " (expected: more, since the data directory contains " + next + ")");
        }
    }

    /**
     * Returns the settings of each shard of a server without a cluster, and creates the directories of a new one.
     *
     * @throws SettingException if a port is not fixed, or the data directory has another number of shards
     */
    static List<ServerConfig> standalone(ServerConfig serverConfig) throws IOException {
        int count = serverConfig.get(ServerSetting.SHARDS);
        if (count > 1) {
            check(serverConfig, count);
            requireFixed(serverConfig, ServerSetting.BROKER_PORT);
            if (serverConfig.get(ServerSetting.GRPC_ENABLED)) {
                requireFixed(serverConfig, ServerSetting.GRPC_PORT);
            }
        }
        Path data = Path.of(serverConfig.get(ServerSetting.DATA_DIR));
        int stored = DataDirectory.shards(data).size();
        if (stored > count || (stored < count && Files.exists(DataDirectory.shard(data)))) {
            throw new SettingException(ServerSetting.SHARDS.key() + ": " + count + " (expected: " + stored
                    + ", the number of shards in " + data + ")");
        }
        for (int number = stored; number < count; number++) {
            OwnerOnly.createDirectories(DataDirectory.ofShard(data, number));
        }
        return IntStream.range(0, count)
                .mapToObj(number -> number == 0 ? serverConfig : of(serverConfig, number))
                .toList();
    }

    private static void requireFixed(ServerConfig serverConfig, Setting<Integer> port) {
        if (serverConfig.get(port) == 0) {
            throw new SettingException(port.key() + ": '0' (expected: a fixed port with several shards)");
        }
    }

    /** Derives the settings of shard {@code number} from those of shard 0. */
    static ServerConfig of(ServerConfig serverConfig, int number) {
        int portOffset = number * PORTS_APART;
        Path node = Path.of(serverConfig.get(ServerSetting.DATA_DIR));
        PortList http = serverConfig.get(ServerSetting.HTTP_PORTS);
        String keyFile = serverConfig.get(ServerSetting.ACCESS_KEY_FILE);
        return serverConfig
                .with(
                        ServerSetting.DATA_DIR,
                        DataDirectory.ofShard(node, number).toString())
                .with(ServerSetting.NAME_SERVER_PORT, 0)
                .with(ServerSetting.BROKER_PORT, serverConfig.get(ServerSetting.BROKER_PORT) + portOffset)
                .with(ServerSetting.GRPC_PORT, shiftPort(serverConfig.get(ServerSetting.GRPC_PORT), portOffset))
                .with(
                        ServerSetting.HTTP_PORTS,
                        new PortList(
                                http.ports().stream()
                                        .map(port -> shiftPort(port, portOffset))
                                        .toList(),
                                http.allowsFallback()))
                .with(ServerSetting.MQTT_ENABLED, false) // MQTT clients know only one server
                .with(ServerSetting.BROKER_NAME, brokerName(serverConfig.get(ServerSetting.BROKER_NAME), number))
                .with(
                        ServerSetting.ACCESS_KEY_FILE,
                        keyFile.isEmpty() ? DataDirectory.secretKey(node).toString() : keyFile)
                .with(
                        ServerSetting.CREATE_TOPICS,
                        false) // the metadata shard creates topics, and the other shards replicate them
                .with(ServerSetting.CLUSTER_NODES, shiftPort(serverConfig.get(ServerSetting.CLUSTER_NODES), portOffset))
                .with(ServerSetting.CLUSTER_JOIN, shiftPort(serverConfig.get(ServerSetting.CLUSTER_JOIN), portOffset));
    }

    static String brokerName(String baseName, int number) {
        return number == 0 ? baseName : baseName + "-shard-" + number;
    }

    private static int shiftPort(int port, int portOffset) {
        return port == 0 ? 0 : port + portOffset;
    }

    private static String shiftPort(String addresses, int portOffset) {
        return addresses.isEmpty()
                ? ""
                : Arrays.stream(addresses.split(",", -1))
                        .map(address -> {
                            int colon = address.lastIndexOf(':') + 1;
                            return address.substring(0, colon)
                                    + (Integer.parseInt(address.substring(colon)) + portOffset);
                        })
                        .collect(Collectors.joining(","));
    }
}
