package io.ternmq.cli.security;

import io.ternmq.cli.client.Contexts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.Redaction;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "context",
        synopsisSubcommandLabel = "COMMAND",
        description = "Saves a server's address and login under a name, and chooses the one that commands use.")
final class ContextCommands extends HelpOption {
    private final CommandContext context;
    private final Contexts contexts = Contexts.ofUser();

    ContextCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "add",
            description = {
                "Saves --connect, --credentials, --token, --trust, --client-cert and --client-key under a name. It "
                        + "replaces a context of that name. Files are saved as paths, and are not copied.",
                "With --json it prints an object: context."
            },
            footer =
                    "  tern context add prod --connect mq.example.com:9876 --credentials shop.credentials --trust ca.pem")
    int add(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "NAME", description = "name of the context") String name) {
        if (!server.isConnectGiven()) {
            throw new UsageException("--connect: missing (expected: the address that the context stands for)");
        }
        contexts.put(name, server.givenOptions());
        return context.print(
                common,
                Map.of("context", name),
                "context " + name + " is saved; 'tern context use " + name + "' selects it");
    }

    @Command(
            name = "use",
            description = {
                "Selects the context of all commands that name neither a context nor an address.",
                "With --json it prints an object: context."
            },
            footer = {"  tern context use prod", "  tern context use --none"})
    int use(
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "NAME", arity = "0..1", description = "name of the context") @Nullable String name,
            @Option(names = "--none", description = "use no context") boolean isNone) {
        if (isNone == (name != null)) {
            throw new UsageException("NAME and --none: " + (isNone ? "both" : "neither") + " (expected: one of them)");
        } else if (name == null) {
            contexts.useNone();
            return context.print(common, Map.of("context", ""), "no context is in use");
        }
        contexts.use(name);
        return context.print(common, Map.of("context", name), "context " + name + " is in use");
    }

    @Command(
            name = "list",
            description = {
                "Lists the contexts.",
                "With --json it prints an array of objects: context, current, connect."
            },
            footer = "  tern context list")
    int list(@Mixin CommonOptions common) {
        var listing = new Listing("context", "current", "connect");
        for (String name : contexts.names()) {
            listing.row(
                    name,
                    contexts.current().equals(Optional.of(name)),
                    Redaction.apply(contexts.options(name).getOrDefault("connect", "")));
        }
        return context.print(common, listing);
    }

    @Command(
            name = "delete",
            description = {"Deletes a context.", "With --json it prints an object: context."},
            footer = "  tern context delete prod")
    int delete(
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "NAME", description = "name of the context") String name) {
        contexts.delete(name);
        return context.print(common, Map.of("context", name), "context " + name + " is deleted");
    }
}
