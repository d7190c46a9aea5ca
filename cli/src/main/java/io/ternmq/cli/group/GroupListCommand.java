package io.ternmq.cli.group;

import io.ternmq.admin.GroupView;
import io.ternmq.admin.common.GroupPause;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.client.admin.SystemNames;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = {
            "Lists the consumer groups.",
            "With --json it prints an array of objects: group, members, lag, retryMax, paused (no, yes, or the time at which the pause ends)."
        },
        footer = "  tern group list")
final class GroupListCommand extends QueueCommand {

    @Option(names = "--all", description = "include internal groups of the server and its clients")
    private boolean all;

    GroupListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        return server.administer(context, admin -> {
            var listing = new Listing("group", "members", "lag", "retryMax", "paused").titled("retryMax", "RETRIES");
            if (!Lookups.hasSettings(admin)) {
                listing.omit("retryMax");
            }
            for (GroupView group : Lookups.groups(admin)) {
                if (all || !SystemNames.isGroup(group.name())) {
                    listing.row(group.name(), group.members(), group.lagMessages(), group.retriesMax(), paused(group));
                }
            }
            return context.print(common, listing);
        });
    }

    private static String paused(GroupView group) {
        Instant until = GroupPause.until(group);
        if (until != null) {
            return until.truncatedTo(ChronoUnit.SECONDS).toString();
        }
        return group.consumeEnabled() ? "no" : "yes";
    }
}
