package io.ternmq.server.cli;

import io.ternmq.admin.Capability;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.definition.DefinitionDocument;
import io.ternmq.admin.definition.DefinitionValues;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.text.YamlText;
import io.ternmq.http.call.Json;
import io.ternmq.protocol.attribute.TopicAttributeRules;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "export",
        description = {
            "Prints the topics, groups, schedules, alerts, users and quotas in YAML, for 'tern apply'. Secrets and "
                    + "pauses are left out. Users and quotas need the role admin.",
            "With --json it prints the same document in JSON."
        },
        footer = "  tern definitions export > definitions.yaml")
final class DefinitionsExportCommand extends QueueCommand {
    @Option(names = "--owner", paramLabel = "OWNER", description = "only the entries of this owner")
    private @Nullable String owner;

    DefinitionsExportCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        String json = Json.pretty(DefinitionValues.exported(server.administer(
                context,
                admin -> DefinitionDocument.export(admin, TopicAttributeRules.INSTANCE, maySeeUsers(admin), owner))));
        context.out().print(common.json() ? json + "\n" : YamlText.fromJson(json));
        return ExitStatus.OK;
    }

    private boolean maySeeUsers(ServerAdmin admin) {
        if (!admin.capabilities().contains(Capability.ALERTS)) { // only a server has users
            return false;
        }
        boolean isPermitted = Lookups.ifPermitted(() -> admin.accounts().list() != null, false);
        if (!isPermitted) {
            context.err().println("tern definitions export: users and quotas are left out; they need the role admin");
        }
        return isPermitted;
    }
}
