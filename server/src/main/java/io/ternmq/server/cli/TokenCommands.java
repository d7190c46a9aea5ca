package io.ternmq.server.cli;

import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import io.ternmq.server.cli.Listing.Column;
import io.ternmq.server.client.Accounts;
import io.ternmq.server.client.Servers;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern token}. */
@Command(
        name = "token",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, creates and deletes tokens, by which programs log in over HTTP in a user's name.")
final class TokenCommands {
    private static final Duration EXPIRY_MIN = Duration.ofMinutes(1);
    private static final Duration EXPIRY_MAX = Duration.ofDays(3_650);

    private final CommandContext context;

    @SuppressWarnings("unused") // asked for by the command line itself
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this")
    private boolean help;

    TokenCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists tokens, without what programs send.",
                "With --json it prints an array of objects: token, user, label, created, expires."
            },
            footer = {"", "Example:", "  tern token list"})
    int list(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Option(names = "--user", paramLabel = "USER", defaultValue = "", description = "only of this user")
                    String user) {
        var listing = new Listing(
                new Column("TOKEN", "token"),
                new Column("USER", "user"),
                new Column("LABEL", "label"),
                new Column("CREATED", "created"),
                new Column("EXPIRES", "expires"));
        try (Servers servers = server.open(context)) {
            for (JsonObject token :
                    new Accounts(servers).ask("list-tokens", user, Map.of()).objects("tokens")) {
                listing.row(
                        token.text("id", ""),
                        token.text("user", ""),
                        token.text("label", ""),
                        time(token, "created"),
                        time(token, "expires"));
            }
        }
        listing.print(common.json(), context.console().out());
        return ExitStatus.OK;
    }

    private static String time(JsonObject token, String field) {
        long millis = token.number(field, -1);
        return millis < 0 ? "never" : Instant.ofEpochMilli(millis).toString();
    }

    @Command(
            name = "create",
            description = {
                "Creates a token that stands for a user, and prints it once.",
                "With --json it prints an object: secret, which programs send, and token, by which it is deleted."
            },
            footer = {
                "",
                "Examples:",
                "  tern token create admin --label 'nightly backup' --expires '90 days'",
                "  curl -H \"Authorization: Bearer $TOKEN\" http://127.0.0.1:8080/api/v1/topics"
            })
    int create(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "USER", description = "in whose name programs log in") String user,
            @Option(names = "--label", paramLabel = "TEXT", defaultValue = "", description = "what it is for")
                    String label,
            @Option(names = "--expires", paramLabel = "DURATION", description = "after that it ends (default: never)")
                    @Nullable
                    String expires) {
        Map<String, String> fields = new LinkedHashMap<>(label.isEmpty() ? Map.of() : Map.of("label", label));
        if (expires != null) {
            long lastsMs = Amounts.duration("--expires", expires, EXPIRY_MIN, EXPIRY_MAX)
                    .toMillis();
            fields.put("expires", Long.toString(context.clock().time() + lastsMs));
        }
        try (Servers servers = server.open(context)) {
            JsonObject made = new Accounts(servers).ask("create-token", user, fields);
            String secret = made.text("token", "");
            String id = made.objects("tokens").get(0).text("id", "");
            context.console()
                    .out()
                    .println(
                            common.json()
                                    ? JsonText.line(Map.of("secret", secret, "token", id))
                                    : secret + "  (it is not shown again; 'tern token delete " + id + "' ends it)");
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a token: programs that use it are refused from now on.",
                "With --json it prints an object: token."
            },
            footer = {"", "Example:", "  tern token delete 0123456789ab"})
    int delete(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOKEN", description = "as 'tern token list' names it") String id) {
        try (Servers servers = server.open(context)) {
            JsonObject unused = new Accounts(servers).ask("delete-token", id, Map.of());
        }
        context.console()
                .out()
                .println(common.json() ? JsonText.line(Map.of("token", id)) : "token " + id + " is deleted");
        return ExitStatus.OK;
    }
}
