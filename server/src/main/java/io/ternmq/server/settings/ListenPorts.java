package io.ternmq.server.settings;

import io.ternmq.cluster.config.ShardSpec;
import java.util.HashMap;
import java.util.Map;

/** Finds out, without opening them, whether a server's ports could all be opened on a machine that has them free. */
public final class ListenPorts {
    private static final int VIP_PORT_BELOW = 2;

    private final Map<Integer, String> users = new HashMap<>();

    private ListenPorts() {}

    /** @throws SettingException if {@code server.host} is not an address of this machine */
    public static void checkHost(ServerConfig config) {
        String host = config.get(ServerSetting.HOST);
        if (!ListenAddress.canBind(ListenAddress.of(host))) {
            throw new SettingException(
                    ServerSetting.HOST.key() + ": '" + host + "' (expected: an address of this machine, or 0.0.0.0)");
        }
    }

    /** @throws SettingException if two listeners need the same port. A port that may fall back to a free one needs none. */
    public static void checkDistinct(ServerConfig config, int shardCount, boolean isNode) {
        var ports = new ListenPorts();
        for (int number = 0; number < shardCount; number++) {
            ports.addShard(config, number, isNode);
        }
        int broker = config.get(ServerSetting.BROKER_PORT);
        int nameServer = config.get(ServerSetting.NAME_SERVER_PORT);
        if (nameServer != broker && nameServer != broker - VIP_PORT_BELOW) {
            ports.add(nameServer, ServerSetting.NAME_SERVER_PORT.key());
        }
        ports.addAll(config, ServerSetting.HTTP_ENABLED, ServerSetting.HTTP_PORTS);
        ports.addAll(config, ServerSetting.MQTT_ENABLED, ServerSetting.MQTT_PORTS);
        ports.addAll(config, ServerSetting.KAFKA_ENABLED, ServerSetting.KAFKA_PORT);
        if (EngineSettings.externalAddress(config).isPresent()) {
            ports.add(config.get(ServerSetting.EXTERNAL_PORT), ServerSetting.EXTERNAL_PORT.key());
            if (config.get(ServerSetting.GRPC_ENABLED)) {
                ports.add(config.get(ServerSetting.EXTERNAL_GRPC_PORT), ServerSetting.EXTERNAL_GRPC_PORT.key());
            }
        }
    }

    private void addShard(ServerConfig config, int number, boolean isNode) {
        int offset = number * ShardSpec.PORTS_APART;
        String shard = number == 0 ? "" : " of shard " + number;
        int broker = config.get(ServerSetting.BROKER_PORT);
        if (broker != 0) {
            add(broker + offset, ServerSetting.BROKER_PORT.key() + shard);
            add(broker + offset - VIP_PORT_BELOW, "RocketMQ's VIP channel" + shard + ", at the broker port minus 2");
            if (isNode) {
                add(broker + offset + 1, "the inter-node port" + shard + ", at the broker port plus 1");
            }
        }
        int grpc = config.get(ServerSetting.GRPC_PORT);
        if (config.get(ServerSetting.GRPC_ENABLED) && grpc != 0) {
            add(grpc + offset, ServerSetting.GRPC_PORT.key() + shard);
        }
    }

    private void addAll(ServerConfig config, Setting<Boolean> isEnabled, Setting<PortList> setting) {
        PortList list = config.get(setting);
        if (config.get(isEnabled) && !list.allowsFallback()) {
            list.ports().forEach(port -> add(port, setting.key()));
        }
    }

    private void add(int port, String user) {
        String other = port == 0 ? null : users.putIfAbsent(port, user);
        if (other != null) {
            throw new SettingException(user + ": " + port + " (expected: another port than that of " + other + ")");
        }
    }
}
