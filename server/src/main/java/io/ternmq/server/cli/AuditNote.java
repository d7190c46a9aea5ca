package io.ternmq.server.cli;

import io.ternmq.server.client.AuditTrail;
import io.ternmq.server.client.Servers;
import java.util.Map;

/**
 * Records a command in the server's audit log. A failure only prints a warning, since the command itself has
 * succeeded.
 */
final class AuditNote {

    private AuditNote() {}

    /**
     * @param action the command, such as {@code dlq purge}
     * @param subject the affected group or topic
     */
    static void add(CommandContext context, Servers servers, String action, String subject, Map<String, ?> more) {
        new AuditTrail(servers, context.clock()).note(action, subject, more).ifPresent(problem -> {
            context.console().err().println("tern " + action + ": " + problem);
            context.console().err().flush();
        });
    }
}
