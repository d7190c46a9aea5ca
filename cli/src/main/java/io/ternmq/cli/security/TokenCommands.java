package io.ternmq.cli.security;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.TokenView;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.Listing;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "token",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, creates and deletes API tokens, which authenticate HTTP requests as a user.")
final class TokenCommands extends HelpOption {
    private static final Duration EXPIRY_MIN = Duration.ofMinutes(1);
    private static final Duration EXPIRY_MAX = Duration.ofDays(3_650);

    private final CommandContext context;

    TokenCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists tokens, without their secrets.",
                "With --json it prints an array of objects: token, user, label, created, expires."
            },
            footer = "  tern token list")
    int list(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Option(names = "--user", paramLabel = "USER", defaultValue = "", description = "only this user's tokens")
                    String user) {
        var listing = new Listing("token", "user", "label", "created", "expires");
        return server.administer(context, admin -> {
            for (TokenView token : admin.accounts().tokens(user.isEmpty() ? null : user)) {
                listing.row(
                        token.id(),
                        token.user(),
                        token.label(),
                        token.createdAt(),
                        Objects.toString(token.expiresAt(), "never"));
            }
            return context.print(common, listing);
        });
    }

    @Command(
            name = "create",
            description = {
                "Creates an API token for a user, and prints its secret once.",
                "With --json it prints an object: secret (the bearer token) and token (its id, for deleting it)."
            },
            footer = {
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
        Instant expiresAt = expires == null
                ? null
                : Instant.ofEpochMilli(context.clock().time())
                        .plus(Amounts.duration("--expires", expires, EXPIRY_MIN, EXPIRY_MAX));
        return server.administer(context, admin -> {
            AccountAdmin.NewToken created = admin.accounts().createToken(user, label, expiresAt);
            String id = created.view().id();
            return context.print(
                    common,
                    Map.of("secret", created.token(), "token", id),
                    created.token() + "  (it is not shown again; 'tern token delete " + id + "' revokes it)");
        });
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a token; requests that use it are rejected from now on.",
                "With --json it prints an object: token."
            },
            footer = {"  tern token delete 0123456789ab", "  tern token delete setup"})
    int delete(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOKEN", description = "token id, as shown by 'tern token list'") String id) {
        return server.administer(context, admin -> {
            String deleted = admin.accounts().deleteToken(id).id();
            return context.print(common, Map.of("token", deleted), "token " + deleted + " is deleted");
        });
    }
}
