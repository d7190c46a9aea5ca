package io.ternmq.cli.message;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.mqtt.CliMqttClient;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that make {@code tern pub} and {@code tern sub} MQTT clients. */
final class MqttOptions {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--qos",
            paramLabel = "0|1|2",
            description = "use MQTT with this QoS (default with MQTT: 1); TOPIC is then an MQTT topic, such as a/b")
    private @Nullable Integer qos;

    @Option(
            names = "--retain",
            description = "use MQTT; 'pub' retains the message, and 'sub' gets the retained messages first")
    private boolean retains;

    @Option(names = "--client-id", paramLabel = "ID", description = "use MQTT with this client id")
    private @Nullable String clientId;

    boolean isSelected(ServerOptions server) {
        return qos != null || retains || clientId != null || server.isMqtt();
    }

    int qos() {
        return qos == null ? 1 : Ranges.check("--qos", qos, 0, 2);
    }

    boolean retains() {
        return retains;
    }

    /**
     * @param topicProblem why the topic is invalid; null if it is valid
     * @param unsupported the command's options that MQTT does not support
     */
    CliMqttClient connect(
            CommandContext context, ServerOptions server, @Nullable String topicProblem, List<String> unsupported) {
        var _ = qos();
        if (topicProblem != null) {
            throw new UsageException(topicProblem);
        }
        for (String option : unsupported) {
            if (command != null && command.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UsageException(option + " (expected: not together with --qos, --retain or --client-id)");
            }
        }
        return server.mqtt(context, clientId == null ? "" : clientId);
    }
}
