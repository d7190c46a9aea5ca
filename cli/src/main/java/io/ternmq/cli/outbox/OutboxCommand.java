package io.ternmq.cli.outbox;

import io.ternmq.OutboxMessages;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.jdbc.DatabaseTools;
import io.ternmq.jdbc.outbox.OutboxTables;
import io.ternmq.jdbc.outbox.OutboxTables.SenderState;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.EngineReceivedMessage;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that works on an outbox's tables. It needs neither the application nor its server. */
abstract class OutboxCommand extends LeafCommand {

    static final String EXAMPLE_DATABASE = " --connect 'jdbc:postgresql://db/shop?user=shop'";

    @Mixin
    private final ServerOptions options = ServerOptions.ofOutbox();

    @Option(
            names = "--sender",
            paramLabel = "NAME",
            description = "only the messages of this sender, as shown by 'tern outbox status' (default: all)")
    private @Nullable String sender;

    OutboxCommand(CommandContext context) {
        super(context);
    }

    /** Rejects invalid arguments before the database is opened. */
    void check() {}

    /** Returns the exit status. */
    abstract int run(OutboxTables tables, List<SenderState> senders) throws IOException;

    @Override
    public final Integer call() throws IOException {
        check();
        try (DatabaseTools database = options.outbox()) {
            OutboxTables tables = database.outbox();
            List<SenderState> all = tables.senders();
            List<SenderState> chosen = all.stream()
                    .filter(each -> sender == null || each.topic().equals(sender))
                    .toList();
            if (sender != null && chosen.isEmpty()) {
                throw new UsageException("--sender: '" + sender + "' (expected: one of " + topics(all) + ")");
            }
            return run(tables, chosen);
        }
    }

    static OutboxMessages messages(OutboxTables tables, List<SenderState> senders) {
        var converters = new Converters(List.of());
        return tables.messages(() -> topics(senders), stored -> new EngineReceivedMessage(stored, converters));
    }

    private static List<String> topics(List<SenderState> senders) {
        return senders.stream().map(SenderState::topic).toList();
    }
}
