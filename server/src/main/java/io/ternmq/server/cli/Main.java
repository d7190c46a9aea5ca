package io.ternmq.server.cli;

import io.ternmq.cli.ClientCommands;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.RawArguments;
import io.ternmq.cli.terminal.UsageException;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** The entry point of the {@code tern} program. */
public final class Main {

    /** Tells {@code tern.cmd} to end its shell. The user sees {@link ExitStatus#USAGE}. */
    private static final int CUT_ARGUMENTS = 86;

    private static final String HELP = "help";

    /** Maps conventional spellings to the actual commands and options. */
    private static final Map<String, String> ALIASES =
            Map.of("--version", "version", "-V", "version", HELP, "--help", "h", "--help");

    private Main() {}

    public static void main(String[] arguments) {
        System.exit(run(arguments, Console.system()));
    }

    private static int run(String[] arguments, Console console) {
        if (RawArguments.areCut()) {
            console.err()
                    .println("tern: Windows has cut a URL at '&', so nothing was done. Put the URL in double quotes;"
                            + " in PowerShell, in both kinds: '\"URL\"'");
            return CUT_ARGUMENTS;
        }
        try {
            return run(RawArguments.read(arguments), console);
        } catch (UsageException notText) {
            console.err().println("tern: " + notText.getMessage());
            return ExitStatus.USAGE;
        }
    }

    /** Runs one command. The server is dispatched separately, so that its startup does not load the other commands. */
    static int run(List<String> arguments, Console console) {
        List<String> words = resolveAliases(arguments);
        if (!words.isEmpty() && words.get(0).equals("server")) {
            forgetUnknownHostsSoon();
            return console.finish(new ServerCommand(console, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE)
                    .run(words.subList(1, words.size())));
        }
        var context = new CommandContext(
                console, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, new ServerCommandParts());
        return new ClientCommands(context).run(words);
    }

    /**
     * By default, Java remembers for ten seconds that a name did not resolve, as a pod's name does not while it is
     * replaced. No JVM option overrides that default, and Java reads it before its first lookup.
     */
    private static void forgetUnknownHostsSoon() {
        String property = "networkaddress.cache.negative.ttl";
        if ("10".equals(Security.getProperty(property))) {
            Security.setProperty(property, "1");
        }
    }

    private static List<String> resolveAliases(List<String> arguments) {
        List<String> words = new ArrayList<>(arguments);
        if (words.size() > 1 && (words.get(0).equals(HELP) || words.get(0).equals("h"))) {
            words.remove(0);
            words.add("--help");
        }
        if (!words.isEmpty()) {
            words.set(0, ALIASES.getOrDefault(words.get(0), words.get(0)));
        }
        return words;
    }
}
