package io.ternmq.server.cli;

import io.ternmq.client.json.JsonText;
import io.ternmq.log.recovery.RecoveryReport;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.PortList;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The startup banner of a standalone server: its addresses, data directory and recovery summary. */
final class ServerBanner {

    private final TernServer server;
    private final ServerConfig config;
    private final RecoveryReport recovery;

    ServerBanner(TernServer server) {
        this.server = server;
        this.config = server.settings();
        this.recovery = server.recoveryReport();
    }

    String text() {
        var lines = new StringBuilder("TernMQ " + Version.current() + " is ready\n");
        lines.append("  clients   ").append(at(server.nameServerPort())).append('\n');
        lines.append("  broker    ").append(at(server.brokerPort()));
        lines.append(" and ").append(server.brokerPort() - 2).append('\n');
        if (server.grpcPort() > 0) {
            lines.append("  gRPC      ").append(at(server.grpcPort())).append('\n');
        }
        if (!server.httpPorts().isEmpty()) {
            lines.append("  HTTP      ").append(httpAddresses()).append('\n');
        }
        if (!server.mqttPorts().isEmpty()) {
            lines.append("  MQTT      ").append(mqttAddresses()).append('\n');
        }
        lines.append(kafkaLine(config, server.kafkaPort()));
        lines.append("  access    ")
                .append(accessText(config, server.requiresLogin()))
                .append('\n');
        lines.append("  data      ").append(dataDirectory()).append(", flush.mode=");
        lines.append(flushMode()).append('\n');
        return lines.append("  recovery  ").append(recoveryText()).toString();
    }

    String json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("version", Version.current());
        fields.put("pid", ProcessHandle.current().pid());
        fields.put("clients", at(server.nameServerPort()));
        fields.put("broker", at(server.brokerPort()));
        if (server.grpcPort() > 0) {
            fields.put("grpc", at(server.grpcPort()));
        }
        if (!server.httpPorts().isEmpty()) {
            fields.put("http", at(server.httpPorts().get(0)));
        }
        if (!server.mqttPorts().isEmpty()) {
            fields.put("mqtt", at(server.mqttPorts().get(0)));
        }
        if (server.kafkaPort() > 0) {
            fields.put("kafka", at(server.kafkaPort()));
        }
        fields.put("asksForLogin", server.requiresLogin());
        fields.put("data", dataDirectory().toString());
        fields.put("flushMode", flushMode());
        fields.put("recovery", recoveryFields());
        return JsonText.line(fields);
    }

    /** @param port 0 if the server has no Kafka listener */
    static String kafkaLine(ServerConfig config, int port) {
        if (port > 0) {
            return "  Kafka     " + config.get(ServerSetting.HOST) + ":" + port + "\n";
        }
        return config.get(ServerSetting.KAFKA_ENABLED)
                ? "  Kafka     off, since "
                        + text(config.get(ServerSetting.KAFKA_PORT).ports()) + " is in use; set kafka.port\n"
                : "";
    }

    static String accessText(ServerConfig config, boolean requiresLogin) {
        if (!requiresLogin) {
            return config.get(ServerSetting.ACCESS) == AccessMode.OFF
                    ? "unrestricted, access is off"
                    : "unrestricted, there are no users";
        }
        Path first = DataDirectory.firstAdministrator(Path.of(config.get(ServerSetting.DATA_DIR)));
        return Files.exists(first)
                ? "authentication required, as in: tern pub orders --body hello --credentials "
                        + first.toAbsolutePath().normalize()
                : "authentication required";
    }

    private String httpAddresses() {
        String addresses = server.httpPorts().stream()
                .map(port -> "http://" + at(port) + "/")
                .collect(Collectors.joining(", "));
        return addresses + fallbackNotice(config.get(ServerSetting.HTTP_PORTS), server.httpPorts());
    }

    private String mqttAddresses() {
        String addresses = server.mqttPorts().stream().map(this::at).collect(Collectors.joining(", "));
        return addresses + fallbackNotice(config.get(ServerSetting.MQTT_PORTS), server.mqttPorts());
    }

    /**
     * Returns a notice if a configured port was in use and the server listens on a fallback port instead, which users
     * would not expect. Otherwise returns an empty string.
     */
    static String fallbackNotice(PortList wanted, List<Integer> opened) {
        boolean isMoved = wanted.allowsFallback() && !wanted.ports().contains(0) && !opened.containsAll(wanted.ports());
        return isMoved ? ", since " + text(wanted.ports()) + " is in use" : "";
    }

    private static String text(List<Integer> ports) {
        return ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private String at(int port) {
        return config.get(ServerSetting.HOST) + ":" + port;
    }

    private Path dataDirectory() {
        return Path.of(config.get(ServerSetting.DATA_DIR)).toAbsolutePath().normalize();
    }

    private String flushMode() {
        return config.get(ServerSetting.FLUSH).name().toLowerCase(Locale.ROOT);
    }

    private Map<String, Object> recoveryFields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("replayedBytes", recovery.replayedBytes());
        fields.put("tornBytes", recovery.tornBytes());
        fields.put("damagedRecords", recovery.corruptRecords());
        fields.put("damagedEntries", recovery.corruptEntries());
        fields.put("refusedCheckpoints", recovery.invalidCheckpoints());
        fields.put("indexRebuilt", recovery.indexRebuilt());
        fields.put("olderEntries", recovery.olderEntries());
        if (recovery.readOnlyReason() != null) {
            fields.put("readOnlyReason", recovery.readOnlyReason());
        }
        return fields;
    }

    private String recoveryText() {
        var text = new StringBuilder();
        text.append(String.format("%,d bytes of the log read", recovery.replayedBytes()));
        if (recovery.tornBytes() > 0) {
            text.append(String.format(", %,d unacknowledged bytes truncated", recovery.tornBytes()));
        }
        if (recovery.corruptRecords() + recovery.corruptEntries() > 0) {
            text.append(String.format(
                    ", corrupt: %,d messages, %,d entries", recovery.corruptRecords(), recovery.corruptEntries()));
        }
        if (recovery.invalidCheckpoints() > 0) {
            text.append(String.format(", %,d invalid checkpoints", recovery.invalidCheckpoints()));
        }
        if (recovery.indexRebuilt()) {
            text.append(", index rebuilt");
        }
        if (recovery.readOnlyReason() != null) {
            text.append("; READ-ONLY: ").append(recovery.readOnlyReason());
            text.append(" (--set log.accept-damage=true allows writes again)");
        }
        if (recovery.olderEntries()) {
            text.append("\n            messages that an earlier version stored are all here, but are not found by"
                    + " key, and scheduled ones among them cannot be recalled");
        }
        return text.toString();
    }
}
