package io.ternmq.cli;

import io.ternmq.cli.argument.DatabaseUrl;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Runs every command except {@code tern server}. */
public final class ClientCommands {

    private final CommandContext context;

    public ClientCommands(CommandContext context) {
        this.context = context;
    }

    public int run(List<String> words) {
        return context.console().finish(execute(words));
    }

    private int execute(List<String> words) {
        List<String> arguments = GomqctlWords.translate(words);
        boolean isDatabase = DatabaseUrl.isSelectedBy(arguments);
        if (isDatabase && !arguments.isEmpty() && CommandTree.ONLY_FOR_SERVERS.contains(arguments.get(0))) {
            context.err().println("tern " + arguments.get(0) + ": only for a server, and the queue is in a database");
            return ExitStatus.USAGE;
        }
        CommandLine line = new CommandTree(context, isDatabase).commandLine(arguments);
        line.setOut(context.out())
                .setErr(context.err())
                .setUsageHelpAutoWidth(true)
                .setExpandAtFiles(false) // or --body @name would send that file's content
                .setExecutionStrategy(parsed -> {
                    EmptyFilters.reject(parsed);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler(this::reportUsageError)
                .setExecutionExceptionHandler(this::reportFailure);
        return unknownCommand(line, arguments)
                .map(unknown -> reportUsageError(unknown, arguments.toArray(String[]::new)))
                .orElseGet(() -> line.execute(arguments.toArray(String[]::new)));
    }

    /**
     * Returns an error for the first word that is not a known command, if there is such a word. This check is needed
     * because picocli skips an unknown word and would report an error about the command that follows it.
     */
    private static Optional<UnmatchedArgumentException> unknownCommand(CommandLine line, List<String> arguments) {
        CommandLine family = line;
        for (String word : arguments) {
            if (family.getSubcommands().isEmpty()
                    || !family.getCommandSpec().positionalParameters().isEmpty()
                    || word.startsWith("-")) {
                return Optional.empty();
            }
            CommandLine command = family.getSubcommands().get(word);
            if (command == null) {
                return Optional.of(new UnmatchedArgumentException(family, List.of(word)));
            }
            family = command;
        }
        return Optional.empty();
    }

    /** Prints the usage error on one line and a pointer to the help on the next. */
    private int reportUsageError(ParameterException error, String[] arguments) {
        CommandLine line = error.getCommandLine();
        if (line.getCommandSpec().userObject() instanceof TernCommand && arguments.length == 0) {
            line.usage(context.err());
            return ExitStatus.USAGE;
        }
        String command = line.getCommandSpec().qualifiedName();
        context.err().println(command + ": " + Misspelling.explain(error));
        context.err().println("Try '" + command + " --help'.");
        return ExitStatus.USAGE;
    }

    private int reportFailure(Exception error, CommandLine line, ParseResult parsed) {
        String command = line.getCommandSpec().qualifiedName();
        String message = error.getMessage();
        context.err()
                .println(command + ": " + (message == null ? error.getClass().getSimpleName() : message));
        if (message != null && message.contains("no login (")) {
            context.err().println("Authenticate with --credentials FILE, or TERN_CREDENTIALS=FILE.");
        }
        if (line.getParseResult().hasMatchedOption("--verbose")) {
            error.printStackTrace(context.err());
        }
        return error instanceof UsageException ? ExitStatus.USAGE : ExitStatus.FAILED;
    }
}
