package io.ternmq.server.cli;

import io.ternmq.backup.BackupCatalog;
import io.ternmq.backup.BackupCatalog.Checked;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Lists backups, newest first, with their history and the times that each can restore. Exits with 1 if one is"
                    + " known to be damaged. Without SOURCE, the server lists those in its backup.destination.",
            "With --json it prints an array of objects: " + BackupText.FIELDS + ", problems."
        },
        footer = {"  tern backup list /mnt/backups/tern", "  tern backup list --connect host:9876"})
final class BackupListCommand extends QueueCommand {

    @Parameters(arity = "0..1", paramLabel = "SOURCE", description = BackupText.STORE)
    private @Nullable String source;

    BackupListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        List<Checked> backups = source != null
                ? new BackupCatalog(BackupText.store(source, context)).list()
                : server.administer(context, admin -> admin.backups().list()).stream()
                        .map(backup -> new Checked(
                                backup.id(),
                                backup.shards() == 0 ? null : backup,
                                backup.damaged()
                                        ? List.of("backup " + backup.id()
                                                + " is damaged; 'tern backup verify DEST' names the files")
                                        : List.of()))
                        .toList();
        return BackupText.print(backups, common.json(), context);
    }
}
