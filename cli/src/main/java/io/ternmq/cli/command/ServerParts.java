package io.ternmq.cli.command;

import io.ternmq.admin.NodeReport;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The parts of the command line that need the server's code. They are behind this interface because this module does
 * not depend on the server.
 */
public interface ServerParts {
    /** Returns the flags of {@code tern server}, for help and completion only: the server parses them itself. */
    CommandSpec server();

    Map<String, Supplier<CommandLine>> cluster(CommandContext context);

    Map<String, Supplier<CommandLine>> log(CommandContext context);

    CommandLine backup(CommandContext context);

    CommandLine restore(CommandContext context);

    Map<String, Supplier<CommandLine>> standby(CommandContext context);

    Map<String, Supplier<CommandLine>> definitions(CommandContext context);

    CommandLine apply(CommandContext context);

    CommandLine version(CommandContext context);

    /** Inspects a data directory on this machine, and the certificates that a server's configuration file names. */
    NodeReport inspect(CommandContext context, Path dataDirectory, Optional<Path> configFile);

    /** Reads the registry settings from a server's configuration file, keyed as the client library expects. */
    Map<String, String> registrySettings(Path configFile);
}
