package io.ternmq.cli.outbox;

import io.ternmq.Lag;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.jdbc.outbox.OutboxTables;
import io.ternmq.jdbc.outbox.OutboxTables.SenderState;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = {
            "Counts the waiting, delayed and rejected messages of each sender. A sender is the instances with one "
                    + "outbox name, server address and user.",
            "With --json it prints an array of objects: sender, address, user, relayed (whether an instance relays its "
                    + "messages now), lag, lagSeconds, delayed, rejected."
        },
        footer = "  tern outbox status" + OutboxCommand.EXAMPLE_DATABASE)
final class OutboxStatusCommand extends OutboxCommand {

    OutboxStatusCommand(CommandContext context) {
        super(context);
    }

    @Override
    int run(OutboxTables tables, List<SenderState> senders) {
        var listing = new Listing("sender", "address", "user", "relayed", "lag", "lagSeconds", "delayed", "rejected");
        for (SenderState each : senders) {
            Lag lag = tables.lag(List.of(each.topic()));
            listing.row(
                    each.topic(),
                    each.address(),
                    each.user(),
                    each.isRelayed(),
                    lag.messages(),
                    lag.age().toSeconds(),
                    tables.delayedCount(each.topic()),
                    tables.rejectedCount(each.topic()));
        }
        return context.print(common, listing);
    }
}
