package io.ternmq.server.cli;

import io.ternmq.backup.BackupCatalog;
import io.ternmq.backup.BackupCatalog.Checked;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.ProgressLine;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Reads every file of the backups, and the rounds of a continuous one, and compares it with its checksum. Exits with 1 if one is missing or"
                    + " corrupt, and marks it, so that the next backup copies it again. Needs no server.",
            "With --json it prints an array of objects: " + BackupText.FIELDS + ", problems."
        },
        footer = "  tern backup verify /mnt/backups/tern")
final class BackupVerifyCommand extends LeafCommand {

    @Parameters(paramLabel = "SOURCE", description = BackupText.STORE)
    private String source = "";

    @Option(names = "--backup", paramLabel = "ID", description = "only this backup (default: all)")
    private @Nullable String id;

    BackupVerifyCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        var line = new ProgressLine(context.console(), context.nanoClock());
        var catalog = new BackupCatalog(BackupText.store(source, context));
        List<Checked> backups = catalog.verify(id, bytes -> line.show(() -> BackupText.size(bytes) + " verified"));
        line.clear();
        int status = BackupText.print(backups, common.json(), context);
        if (status == ExitStatus.OK && !common.json()) {
            context.out().println("Every file matches its checksum");
        }
        try {
            if (catalog.markCorrupt()) {
                context.err()
                        .println("Take a backup now: it copies these parts again if the server still has their data");
            }
        } catch (IOException e) {
            context.err()
                    .println(
                            "Cannot mark these parts: " + e.getMessage()
                                    + ". Move them elsewhere, and the next backup copies them again if the server still has their data");
        }
        return status;
    }
}
