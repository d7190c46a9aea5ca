package io.ternmq.server.cli;

import io.ternmq.backup.standby.Promotion;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "promote",
        description = {
            "Makes the standby on this machine a server, and stops the first site from accepting sends. Loses nothing if"
                    + " that site still runs. Returns once the server accepts clients. Repeat it after an interruption.",
            "With --json it prints an object: planned, fenced, dataTime, history."
        },
        footer = {
            "  tern standby promote --data /var/lib/ternmq",
            "  tern standby promote --data /var/lib/ternmq --planned"
        })
final class StandbyPromoteCommand extends LeafCommand {
    @Option(names = "--data", paramLabel = "DIR", description = "the standby's data directory (default: ./data)")
    private Path data = Path.of("data");

    @Option(names = "--planned", description = "fail instead of losing anything")
    private boolean isPlanned;

    @Option(
            names = "--force",
            description =
                    "promote what the standby has, even after a gap, without reaching its source, or in place of another standby")
    private boolean isForced;

    StandbyPromoteCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        if (isPlanned && isForced) {
            throw new UsageException("--planned, --force: both (expected: at most one of them)");
        }
        Promotion.Mode mode =
                isPlanned ? Promotion.Mode.PLANNED : isForced ? Promotion.Mode.FORCED : Promotion.Mode.NORMAL;
        String json = StandbyControl.call(data, mode.name());
        context.out().println(common.json() ? json : text(JsonObject.read(json)));
        return ExitStatus.OK;
    }

    private static String text(JsonObject result) {
        if (Boolean.TRUE.equals(result.toMap().get("planned"))) {
            return "Promoted. Nothing is lost, and the first site is fenced";
        }
        return "Promoted, with the data until " + result.text("dataTime", "")
                + ". If another site has stored anything since, that is missing"
                + System.lineSeparator()
                + (Boolean.TRUE.equals(result.toMap().get("fenced"))
                        ? "The first site stops accepting sends when it reads its fence"
                        : "The other site is not fenced yet. If it runs, stop it");
    }
}
