package io.ternmq.cli.operator;

import io.ternmq.Health;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "health",
        description = {
            "Reports the health of a server or database queue, with reasons: up, degraded (working, "
                    + "but needs attention) or down. Exits with 1 if it is down.",
            "With --json it prints an object: status (UP, DEGRADED, DOWN), reasons."
        },
        footer = {"  tern health", "  tern health --connect jdbc:postgresql://db/shop?user=shop"})
final class HealthCommand extends QueueCommand {

    HealthCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        Health health = health();
        if (common.json()) {
            context.out().println(JsonText.line(Fields.of("status", health.status(), "reasons", health.reasons())));
        } else {
            context.out().println(health.status().name().toLowerCase(Locale.ROOT));
            health.reasons().forEach(context.out()::println);
        }
        return health.status() == Health.Status.DOWN ? ExitStatus.FAILED : ExitStatus.OK;
    }

    private Health health() {
        try {
            if (server.isHttp()) {
                MonitorAdmin.Health health = server.http().admin().monitor().health();
                return new Health(Health.Status.valueOf(health.status().name()), health.reasons());
            }
            if (server.isDatabase()) {
                try (TernMQ queue = server.api(context, Map.of())) {
                    return queue.admin().health();
                }
            }
            try (CliConnection connection = server.open(context)) {
                return connection.health();
            }
        } catch (TernMQException unreachable) {
            String reason = String.valueOf(unreachable.getMessage());
            return Health.down(
                    reason.contains("is a server running there?")
                            ? reason
                                    + "; a cluster node also rejects clients while it has no leader: see 'tern cluster status'"
                            : reason);
        }
    }
}
