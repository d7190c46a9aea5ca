package io.ternmq.server.cli;

import io.ternmq.backup.BackupCatalog;
import io.ternmq.backup.BackupSettings;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.Ranges;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "prune",
        description = {
            "Deletes all but the newest backups of each history, and the files that no backup needs."
                    + " Needs no server.",
            "With --json it prints an object: deleted."
        },
        footer = "  tern backup prune /mnt/backups/tern --keep 7")
final class BackupPruneCommand extends LeafCommand {

    @Parameters(paramLabel = "DEST", description = BackupText.STORE)
    private String destination = "";

    @Option(names = "--keep", paramLabel = "N", required = true, description = "the number of backups to keep")
    private int keep;

    @Option(
            names = "--history",
            paramLabel = "HISTORY",
            description = "only this history; with --keep 0, delete all its backups")
    private @Nullable String history;

    BackupPruneCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        Ranges.check("--keep", keep, history == null ? 1 : 0, BackupSettings.KEEP_MAX);
        List<String> deleted = new BackupCatalog(BackupText.store(destination, context)).prune(keep, history);
        String text = "Deleted " + (deleted.isEmpty() ? "no backup" : String.join(", ", deleted));
        return printResult(Map.of("deleted", deleted), text);
    }
}
