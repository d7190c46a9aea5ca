package io.ternmq.cli;

import io.ternmq.cli.client.AccountAdminClient;
import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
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
        description = "Lists, creates and deletes API tokens, which authenticate HTTP requests as a user.")
final class TokenCommands {
    private static final Duration EXPIRY_MIN = Duration.ofMinutes(1);
    private static final Duration EXPIRY_MAX = Duration.ofDays(3_650);

    private final CommandContext context;

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    TokenCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists tokens, without their secrets.",
                "With --json it prints an array of objects: token, user, label, created, expires."
            },
            footer = {"", "Example:", "  tern token list"})
    int list(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Option(names = "--user", paramLabel = "USER", defaultValue = "", description = "only this user's tokens")
                    String user) {
        var listing = new Listing(
                new Column("TOKEN", "token"),
                new Column("USER", "user"),
                new Column("LABEL", "label"),
                new Column("CREATED", "created"),
                new Column("EXPIRES", "expires"));
        try (AdminConnection adminConnection = server.open(context)) {
            for (JsonObject token : new AccountAdminClient(adminConnection)
                    .request("list-tokens", user, Map.of())
                    .objects("tokens")) {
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
                "Creates an API token for a user, and prints its secret once.",
                "With --json it prints an object: secret (the bearer token) and token (its id, for " + "deleting it)."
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
            @Parameters(paramLabel = "USER", description = "the user that the token authenticates as") String user,
            @Option(
                            names = "--label",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "description of its purpose")
                    String label,
            @Option(
                            names = "--expires",
                            paramLabel = "DURATION",
                            description = "lifetime of the token (default: unlimited)")
                    @Nullable
                    String expires) {
        Map<String, String> fields = new LinkedHashMap<>(label.isEmpty() ? Map.of() : Map.of("label", label));
        if (expires != null) {
            long lifetimeMs = Amounts.duration("--expires", expires, EXPIRY_MIN, EXPIRY_MAX)
                    .toMillis();
            fields.put("expires", Long.toString(context.clock().time() + lifetimeMs));
        }
        try (AdminConnection adminConnection = server.open(context)) {
            JsonObject created = new AccountAdminClient(adminConnection).request("create-token", user, fields);
            String secret = created.text("token", "");
            String id = created.objects("tokens").get(0).text("id", "");
            context.console()
                    .out()
                    .println(
                            common.json()
                                    ? JsonText.line(Map.of("secret", secret, "token", id))
                                    : secret + "  (it is not shown again; 'tern token delete " + id + "' revokes it)");
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a token; requests that use it are rejected from now on.",
                "With --json it prints an object: token."
            },
            footer = {"", "Example:", "  tern token delete 0123456789ab"})
    int delete(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOKEN", description = "token id, as shown by 'tern token list'") String id) {
        try (AdminConnection adminConnection = server.open(context)) {
            JsonObject unused = new AccountAdminClient(adminConnection).request("delete-token", id, Map.of());
        }
        context.console()
                .out()
                .println(common.json() ? JsonText.line(Map.of("token", id)) : "token " + id + " is deleted");
        return ExitStatus.OK;
    }
}
