package io.ternmq.cli.group;

import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.common.GroupDeletionPlan;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import java.util.Map;

/** Prints the offsets that a group would lose. */
final class DeletedOffsets {
    private DeletedOffsets() {}

    /** @param action such as {@code group billing would be deleted} */
    static int print(CommandContext context, CommonOptions options, GroupDeletionPlan plan, String action) {
        var topics = new Listing("topic", "unconsumed", "offsets");
        plan.topics()
                .forEach(each -> topics.row(each.topic(), each.unconsumed(), NumberedOffset.format(each.offsets())));
        Map<String, Object> json =
                Fields.of("group", plan.group(), "members", plan.members(), "unconsumed", plan.unconsumed());
        json.putAll(Fields.of("topics", topics.objects(), "dryRun", true));
        if (!options.json() && topics.size() > 0) {
            topics.print(false, context.out());
        }
        return context.print(
                options,
                json,
                action + ": " + plan.unconsumed() + " unconsumed messages, " + plan.members() + " members");
    }
}
