package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.shard.FreedRanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "dump",
        description = {
            "Prints the log in a data directory: entries, their messages and state changes, and "
                    + "corrupt ranges. It is read-only and works while the server runs, but may then miss the "
                    + "latest entries.",
            "With --json it prints a line for each item: type (entry, message, control, damage), "
                    + "position, and the fields of that type.",
            "Fails if it finds corruption."
        },
        footer = {"  tern log dump data", "  tern log dump data --from 1048576 --max 100 --json"})
final class LogDumpCommand extends LeafCommand {

    @Parameters(paramLabel = "DATA_DIR", description = "the server's data directory")
    private Path dataDir = Path.of("");

    @Option(names = "--from", paramLabel = "POSITION", description = "start at this byte position in the log")
    private long from;

    @Option(names = "--max", paramLabel = "N", description = "maximum number of lines (default: all)")
    private long countMax;

    LogDumpCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        Ranges.check("--from", from, 0, Long.MAX_VALUE);
        Ranges.check("--max", countMax, 0, Long.MAX_VALUE);
        Path shard = DataDirectory.shard(dataDir);
        if (!Files.isDirectory(shard)) {
            throw new UsageException(
                    "DATA_DIR: '" + dataDir + "' (expected: a server's data directory; there is no " + shard + ")");
        }
        var printer = new LogDumpPrinter(context.out(), common.json(), countMax == 0 ? Long.MAX_VALUE : countMax);
        LogDirectory directory = DiskDirectory.open(shard);
        try (LogDump dump = LogDump.open(directory)) {
            // After the files were listed, so that it covers each one that is missing.
            dump.addFreed(FreedRanges.of(directory));
            dump.visit(from, printer);
        }
        if (printer.corruptPosition() < 0) {
            return ExitStatus.OK;
        }
        context.out().flush();
        context.err().println("tern log dump: the log is corrupt, first at position " + printer.corruptPosition());
        return ExitStatus.FAILED;
    }
}
