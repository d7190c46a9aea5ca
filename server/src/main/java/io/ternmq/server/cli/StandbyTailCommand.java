package io.ternmq.server.cli;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.backup.StandbyDirectory;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.operator.TailRecovery;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "tail",
        description = {
            "Lists the messages that only the old site has after a failover, and can append them to the new site at"
                    + " --connect. Run it on the old site, once that has been started with --standby. Safe to repeat.",
            "With --json it prints one object for each message: topic, id, stored, keys, bytes."
        },
        footer = {
            "  tern standby tail --data /var/lib/ternmq --connect new:9876",
            "  tern standby tail --data /var/lib/ternmq --connect new:9876 --append"
        })
final class StandbyTailCommand extends QueueCommand {
    @Option(names = "--data", paramLabel = "DIR", description = "the old site's data directory (default: ./data)")
    private Path data = Path.of("data");

    @Option(names = "--append", description = "send these messages to the new site")
    private boolean appends;

    private long count;

    StandbyTailCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        Site site = server.administer(
                        context, admin -> Optional.ofNullable(admin.backups().site()))
                .filter(found -> !found.abandonedHistory().isEmpty())
                .orElseThrow(() ->
                        new IOException(server.connect() + " has had no unplanned promotion (expected: the new site)"));
        List<Path> shards = StandbyDirectory.diverged(data, site.abandonedHistory());
        if (shards.isEmpty()) {
            throw new IOException(data + " has no directory diverged-" + site.abandonedHistory()
                    + ". Start the old site with" + " --standby, and wait until 'tern standby status' succeeds");
        }
        String history = server.administer(
                context, admin -> String.valueOf(admin.backups().status().history()));
        try (var tail = new TailRecovery(context, server, shards, site.branchTimesMs(), history)) {
            Set<String> topics = tail.list(this::print);
            if (!appends || count == 0) {
                context.err()
                        .println("Messages that only the old site has: " + count
                                + (count == 0 ? "" : ". To send them to the new site, add --append"));
                return ExitStatus.OK;
            }
            boolean isComplete = tail.append(topics);
            context.err()
                    .println(
                            isComplete
                                    ? "Messages appended: " + count
                                    : "The new site lacks some of the messages, for the reasons above");
            return isComplete ? ExitStatus.OK : ExitStatus.FAILED;
        }
    }

    private void print(TailRecovery.LostMessage message) {
        count++;
        context.out()
                .println(
                        common.json()
                                ? JsonText.line(Fields.ofRecord(message))
                                : message.stored() + "  " + message.topic() + "  "
                                        + message.id().replaceAll("\\p{Cntrl}", "?") + "  "
                                        + BackupText.size(message.bytes()));
    }
}
