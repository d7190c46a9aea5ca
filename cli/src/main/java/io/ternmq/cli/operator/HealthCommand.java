package io.ternmq.cli.operator;

import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.MonitorAdmin.Status;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.message.Awaiting;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "health",
        description = {
            "Reports the health of a server or database queue, with reasons: up, degraded (working, "
                    + "but needs attention) or down. Exits with 1 if it is down. Warnings that leave the server healthy, "
                    + "such as a group's dead letters, go to standard error.",
            "With --json it prints an object: status (UP, DEGRADED, DOWN), reasons, problems."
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
            context.out()
                    .println(JsonText.line(Fields.of(
                            "status",
                            health.status(),
                            "reasons",
                            health.reasons(),
                            "problems",
                            health.problems().stream()
                                    .map(HealthCommand::fields)
                                    .toList())));
        } else {
            context.out().println(health.status().name().toLowerCase(Locale.ROOT));
            health.reasons().forEach(context.out()::println);
            health.problems().stream()
                    .filter(problem -> !problem.degrades() && problem.severity() != HealthProblem.Level.NOTICE)
                    .forEach(problem -> context.err().println("warning: " + problem.text()));
        }
        return health.status() == Status.DOWN ? ExitStatus.FAILED : ExitStatus.OK;
    }

    private static Object fields(HealthProblem problem) {
        return Fields.of(
                "kind", problem.kind(),
                "severity", problem.severity(),
                "subject", problem.subject(),
                "node", problem.node(),
                "since", problem.since(),
                "detail", problem.detail(),
                "impact", problem.impact(),
                "remedy", problem.remedy());
    }

    private Health health() {
        try {
            if (server.adminUrl().isPresent()) {
                return EscapingAdmin.unescaped(
                        server.httpAdmin(context, server.timeout()).monitor().health());
            }
            if (server.isDatabase()) {
                try (TernMQ queue = server.api(context, Map.of())) {
                    var _ = queue.admin().problems(); // no server has sampled the groups for this process
                    return EscapingAdmin.unescaped(
                            Awaiting.get(EngineMQ.engineOf(queue).health(), server.timeout()));
                }
            }
            try (CliConnection connection = server.open(context)) {
                return EscapingAdmin.unescaped(connection.health(context.clock().time()));
            }
        } catch (TernMQException unreachable) {
            String reason = String.valueOf(unreachable.getMessage());
            return HealthRules.unavailable(
                    reason.contains("is a server running there?")
                            ? reason
                                    + "; a cluster node also rejects clients while it has no leader: see 'tern cluster status'"
                            : reason,
                    context.clock().time());
        }
    }
}
