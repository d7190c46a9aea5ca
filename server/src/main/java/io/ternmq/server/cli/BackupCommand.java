package io.ternmq.server.cli;

import io.ternmq.admin.BackupAdmin.BackupProgress;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.BackupWait;
import io.ternmq.backup.BackupPacer;
import io.ternmq.backup.BackupSettings;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.BackupWriter;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.Quantity;
import io.ternmq.client.json.JsonText;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Backs up a running server or cluster, and lists, verifies and prunes backups. This command reads the logs"
                    + " over the network and writes DEST itself, copying only what DEST lacks. Without DEST, the server"
                    + " writes to its backup.destination. Needs the administrator role.",
            "With --json it prints an object: " + BackupText.FIELDS + "."
        },
        footer = {
            "  tern backup /mnt/backups/tern --keep 14",
            "  tern backup s3+https://s3.example.com/backups/tern",
            "  tern backup verify /mnt/backups/tern"
        })
final class BackupCommand extends QueueCommand {
    private static final Quantity RATE =
            Quantity.bytes(BackupSettings.RATE_MIN, 1L << 40).orZeroFor("no limit");

    @Parameters(arity = "0..1", paramLabel = "DEST", description = BackupText.STORE)
    private @Nullable String destination;

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            description = "copy at most this much a second; 0 for no limit (default: 32MiB)")
    private @Nullable String rate;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "afterwards, delete all but this server's newest N backups in DEST (default: keep all)")
    private @Nullable Integer keep;

    @Option(names = "--add-history", description = "write to DEST although it holds only backups of other servers")
    private boolean addsHistory;

    BackupCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        if (destination == null) {
            if (addsHistory) {
                throw new UsageException("--add-history: without DEST (expected: DEST)");
            }
            if (rate != null || keep != null) {
                throw new UsageException(
                        "--rate, --keep: without DEST (expected: DEST; the server uses backup.rate and backup.keep)");
            }
            return run((admin, progress) ->
                    new BackupWriter.Result(BackupWait.run(admin.backups(), progress), List.of(), null));
        }
        if (keep != null) {
            Ranges.check("--keep", keep, 1, BackupSettings.KEEP_MAX);
        }
        BackupStore store = BackupText.store(destination, context);
        var pacer = new BackupPacer(
                rate == null ? BackupSettings.RATE_DEFAULT : Amounts.parse("--rate", rate, RATE), context.clock());
        // On Ctrl-C, release the server's retention hold and the destination's lock at once, rather than let them
        // expire.
        try (var signal = new StopSignal(context.console())) {
            signal.setExitStatus(ExitStatus.FAILED);
            signal.onStop(pacer::stop);
            return run((admin, progress) -> new BackupWriter(admin, store, pacer, progress)
                    .addingHistory(addsHistory)
                    .run(keep == null ? 0 : keep));
        }
    }

    private interface Work {
        BackupWriter.Result run(ServerAdmin admin, Consumer<BackupProgress> progress) throws IOException;
    }

    private int run(Work work) throws IOException {
        var line = new ProgressLine(context.console(), context.nanoClock());
        return server.administer(context, admin -> {
            BackupWriter.Result result;
            try {
                result = work.run(admin, now -> line.show(() -> text(now)));
            } finally {
                line.clear();
            }
            return print(result);
        });
    }

    private static String text(BackupProgress now) {
        return (now.shards() == 1 ? "" : "shard " + now.shard() + " of " + now.shards() + ": ")
                + BackupText.size(now.copiedBytes()) + " of " + BackupText.size(now.totalBytes());
    }

    private int print(BackupWriter.Result result) {
        BackupSummary backup = result.backup();
        PrintWriter out = context.out();
        if (common.json()) {
            out.println(JsonText.line(Fields.ofRecord(backup)));
        } else {
            out.println("Backup " + backup.id() + " is in " + backup.destination()
                    + (destination == null ? ", written by the server" : "") + ": " + BackupText.size(backup.bytes())
                    + ", of which " + BackupText.size(backup.copiedBytes()) + " were new");
            out.println(
                    "It " + (backup.history() == null ? "" : "belongs to the history " + backup.history() + ", and ")
                            + "restores any time from " + backup.earliest() + " to " + backup.time());
            if (!result.pruned().isEmpty()) {
                out.println("Deleted " + String.join(", ", result.pruned()));
            }
            if (backup.needsKey()) {
                out.println("It does not include the server's access.key. Keep a copy of that file in another place:"
                        + " users' secrets cannot be restored without it");
            }
        }
        if (result.warning() != null) {
            context.err().println("tern backup: " + result.warning());
        }
        return result.warning() == null ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
