package io.ternmq.server.cli;

import io.ternmq.backup.standby.StandbyStatus;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Shows how current the standby on this machine is. Exits with 1 unless it follows without a problem.",
            "With --json it prints an object: state (empty, seeding, catching-up, following, spare, stalled, promoting), source, dataTime, lagMs, problems."
        },
        footer = "  tern standby status --data /var/lib/ternmq")
final class StandbyStatusCommand extends LeafCommand {
    @Option(names = "--data", paramLabel = "DIR", description = "the standby's data directory (default: ./data)")
    private Path data = Path.of("data");

    StandbyStatusCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        String json = StandbyControl.call(data, StandbyControl.STATUS);
        JsonObject status = JsonObject.read(json);
        List<JsonObject> problems = status.objects("problems");
        String state = status.text("state", "");
        String dataTime = status.text("dataTime", "");
        if (common.json()) {
            context.out().println(json);
        } else {
            context.out().println(state + ": " + status.text("source", ""));
            context.out()
                    .println((dataTime.isEmpty() ? "It has no data yet" : "Its newest entry is from " + dataTime)
                            + ", and its lag is " + status.number("lagMs", 0) + " ms");
            problems.forEach(problem -> context.out().println(problem.text("detail", "")));
        }
        return problems.isEmpty() && StandbyStatus.isCurrent(state) ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
