package io.ternmq.server.cli;

import io.ternmq.client.json.JsonText;
import io.ternmq.server.settings.NodeConfig;
import io.ternmq.server.settings.PortList;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Version;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

final class NodeBanner {
    private static final int GRPC = 3;
    private static final int HTTP = 4;

    private final NodeConfig config;
    private final int kafkaPort;
    private final boolean isReady;

    NodeBanner(NodeConfig config, int kafkaPort, boolean isReady) {
        this.isReady = isReady;
        this.kafkaPort = kafkaPort;
        this.config = config;
    }

    static String headline(boolean isReady) {
        return "TernMQ " + Version.current()
                + (isReady
                        ? " is ready, a node of a cluster"
                        : " has started, and waits to reach its cluster's leaders and catch up");
    }

    String text() {
        List<Integer> ports = config.cluster().ports();
        var lines = new StringBuilder(headline(isReady)).append('\n');
        lines.append("  clients   ").append(at(ports.get(0))).append('\n');
        lines.append("  node      ").append(config.cluster().own()).append('\n');
        if (ports.get(GRPC) > 0) {
            lines.append("  gRPC      ").append(at(ports.get(GRPC))).append('\n');
        }
        if (ports.get(HTTP) > 0) {
            lines.append("  HTTP      http://").append(at(ports.get(HTTP))).append("/\n");
        }
        if (!mqttAddresses().isEmpty()) {
            lines.append("  MQTT      ")
                    .append(String.join(", ", mqttAddresses()))
                    .append('\n');
        } else if (config.settings().get(ServerSetting.MQTT_ENABLED)) {
            lines.append("  MQTT      only on the leader; with a fixed mqtt.port, such as 1883, on every node\n");
        }
        lines.append(ServerBanner.kafkaLine(config.settings(), kafkaPort));
        return lines.append("  data      ").append(dataDirectory()).toString();
    }

    String json() {
        List<Integer> ports = config.cluster().ports();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("version", Version.current());
        fields.put("pid", ProcessHandle.current().pid());
        fields.put("clients", at(ports.get(0)));
        fields.put("node", config.cluster().own().toString());
        if (ports.get(GRPC) > 0) {
            fields.put("grpc", at(ports.get(GRPC)));
        }
        if (ports.get(HTTP) > 0) {
            fields.put("http", at(ports.get(HTTP)));
        }
        mqttAddresses().stream().findFirst().ifPresent(address -> fields.put("mqtt", address));
        if (kafkaPort > 0) {
            fields.put("kafka", at(kafkaPort));
        }
        fields.put("data", dataDirectory().toString());
        fields.put("ready", isReady);
        return JsonText.line(fields);
    }

    /** Returns the MQTT addresses at which this node listens even as a follower. */
    private List<String> mqttAddresses() {
        PortList mqtt = config.settings().get(ServerSetting.MQTT_PORTS);
        return config.settings().get(ServerSetting.MQTT_ENABLED) && !mqtt.allowsFallback()
                ? mqtt.ports().stream().filter(port -> port > 0).map(this::at).toList()
                : List.of();
    }

    private String at(int port) {
        return config.listenHost() + ":" + port;
    }

    private Path dataDirectory() {
        return config.cluster().shardDirectory().toAbsolutePath().normalize().resolveSibling("");
    }
}
