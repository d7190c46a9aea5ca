package io.ternmq.server.cli;

import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.cli.argument.DatabaseUrl;
import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.client.json.JsonText;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.server.StoreServer;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.StorePlan;
import io.ternmq.server.settings.Version;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** {@code tern server --store}: serves a queue in a database until the process receives a stop signal. */
final class StoreCommand {

    private StoreCommand() {}

    static int serve(ServerArguments parsed, Console console) throws IOException {
        DatabaseUrl.requireDriver(parsed.settings().get(ServerSetting.STORE_URL));
        try (var signal = new StopSignal();
                StoreServer server = StoreServer.start(parsed.settings())) {
            console.out().println(parsed.json() ? json(server, parsed.settings()) : text(server, parsed.settings()));
            console.out().flush();
            signal.await();
            console.err().println("tern server: stopping");
        } catch (TernMQException | AdminException | RejectedException unusable) {
            console.err().println("tern server: database: " + unusable.getMessage());
            return ExitStatus.FAILED;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return ExitStatus.OK;
    }

    private static String text(StoreServer server, ServerConfig config) {
        String retention = StorePlan.engineSettings(config).get("retention.time");
        String addresses = server.httpPorts().stream()
                .map(port -> "http://" + config.get(ServerSetting.HOST) + ":" + port + "/")
                .collect(Collectors.joining(", "));
        return String.join(
                "\n",
                "TernMQ " + Version.current() + " is ready",
                "  HTTP      " + addresses
                        + ServerBanner.fallbackNotice(config.get(ServerSetting.HTTP_PORTS), server.httpPorts()),
                "  off       RocketMQ (remoting and gRPC), Kafka and MQTT, since the queue is in a database",
                "  access    " + ServerBanner.accessText(config, server.requiresLogin()),
                "  store     " + config.rawValue(ServerSetting.STORE_URL).text(),
                "  retention " + (retention == null ? "as stored with the queue" : retention));
    }

    private static String json(StoreServer server, ServerConfig config) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("version", Version.current());
        fields.put("pid", ProcessHandle.current().pid());
        fields.put(
                "http",
                config.get(ServerSetting.HOST) + ":" + server.httpPorts().get(0));
        fields.put("off", List.of("remoting", "grpc", "kafka", "mqtt"));
        fields.put("asksForLogin", server.requiresLogin());
        fields.put("store", config.rawValue(ServerSetting.STORE_URL).text());
        return JsonText.line(fields);
    }
}
