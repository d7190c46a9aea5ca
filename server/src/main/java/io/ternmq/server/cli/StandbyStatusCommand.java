package io.ternmq.server.cli;

import io.ternmq.InvalidRequestException;
import io.ternmq.backup.standby.StandbyStatus;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.rest.RestConnection;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Shows how current a standby is: the one on this machine, or the one at --connect. Exits with 1 unless it"
                    + " follows without a problem.",
            "With --json it prints an object: state (empty, seeding, catching-up, following, spare, stalled,"
                    + " promoting), source, dataTime, lagMs, problems. A standby has no logins, so --connect shows neither"
                    + " the source nor a problem's detail."
        },
        footer = {"  tern standby status --data /var/lib/ternmq", "  tern standby status --connect standby:9876"})
final class StandbyStatusCommand extends QueueCommand {
    @Option(names = "--data", paramLabel = "DIR", description = "the standby's data directory (default: ./data)")
    private @Nullable Path data;

    StandbyStatusCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        JsonObject status = status();
        List<JsonObject> problems = status.objects("problems");
        String state = status.text("state", "");
        String dataTime = status.text("dataTime", "");
        if (common.json()) {
            context.out().println(JsonText.line(status.toMap()));
        } else {
            context.out().println(state + (server.isConnectGiven() ? "" : ": " + status.text("source", "")));
            context.out()
                    .println((dataTime.isEmpty() ? "It has no data yet" : "Its newest entry is from " + dataTime)
                            + ", and its lag is " + status.number("lagMs", 0) + " ms");
            problems.forEach(problem -> context.out().println(text(problem)));
        }
        return problems.isEmpty() && StandbyStatus.isCurrent(state) ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private static String text(JsonObject problem) {
        return problem.text(
                "detail", problem.text("kind", "") + ": for the cause, run this command with --data on its machine");
    }

    /** Ignores a context and {@code TERN_CONNECT}, which name the site that serves. */
    private JsonObject status() throws IOException {
        if (!server.isConnectGiven()) {
            Path directory = Objects.requireNonNullElse(data, Path.of("data"));
            return JsonObject.read(StandbyControl.call(directory, StandbyControl.STATUS));
        }
        if (data != null) {
            throw new UsageException("--data, --connect: both (expected: at most one of them)");
        }
        return remoteStatus()
                .orElseThrow(() -> new IOException(server.connect()
                        + " is already promoted, or was never a standby (expected: the address of a running"
                        + " 'tern server --standby')"));
    }

    private Optional<JsonObject> remoteStatus() {
        if (!server.isHttp()) {
            try (CliConnection connection = server.open(context)) {
                return connection.standbyStatus();
            }
        }
        RestConnection withoutLogin = server.httpWithToken(server.connect(), "");
        try {
            return Optional.of(withoutLogin.get("/standby"));
        } catch (InvalidRequestException rejection) {
            if (rejection.getCause() instanceof SSLException) {
                throw rejection;
            }
            return Optional.empty();
        }
    }
}
