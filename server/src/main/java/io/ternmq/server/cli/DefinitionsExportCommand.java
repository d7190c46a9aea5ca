package io.ternmq.server.cli;

import io.ternmq.admin.Capability;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.text.YamlText;
import io.ternmq.http.api.DefinitionDocument;
import picocli.CommandLine.Command;

@Command(
        name = "export",
        description = {
            "Prints the topics, groups, schedules, alerts, users and quotas in YAML, for 'tern apply'. Secrets and "
                    + "pauses are left out. Users and quotas need the role admin.",
            "With --json it prints the same document in JSON."
        },
        footer = "  tern definitions export > definitions.yaml")
final class DefinitionsExportCommand extends QueueCommand {
    DefinitionsExportCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        String json = server.administer(context, admin -> DefinitionDocument.export(admin, maySeeUsers(admin)))
                .format();
        context.out().print(common.json() ? json + "\n" : YamlText.fromJson(json));
        return ExitStatus.OK;
    }

    private boolean maySeeUsers(ServerAdmin admin) {
        if (!admin.capabilities().contains(Capability.ACCOUNTS)) {
            return false;
        }
        boolean isPermitted = Lookups.ifPermitted(() -> admin.accounts().list() != null, false);
        if (!isPermitted) {
            context.err().println("tern definitions export: users and quotas are left out; they need the role admin");
        }
        return isPermitted;
    }
}
