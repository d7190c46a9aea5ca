package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.AuditTrail;
import java.util.Map;

/**
 * Records a command in the server's audit log. A failure only prints a warning, since the command itself has
 * succeeded.
 */
final class CommandAudit {

    private CommandAudit() {}

    /**
     * @param action the command, such as {@code dlq purge}
     * @param subject the affected group or topic
     */
    static void add(
            CommandContext context,
            AdminConnection adminConnection,
            String action,
            String subject,
            Map<String, ?> details) {
        new AuditTrail(adminConnection, context.clock())
                .record(action, subject, details)
                .ifPresent(problem -> {
                    context.console().err().println("tern " + action + ": " + problem);
                    context.console().err().flush();
                });
    }
}
