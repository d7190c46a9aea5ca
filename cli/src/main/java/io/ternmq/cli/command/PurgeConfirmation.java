package io.ternmq.cli.command;

import io.ternmq.cli.terminal.UsageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Option;

/** The option {@code --yes}, and the confirmation prompt that is shown without it. */
public final class PurgeConfirmation {

    @Option(names = "--yes", description = "skip the confirmation")
    private boolean yes;

    /** @throws UsageException if there is neither the option nor a terminal for the prompt */
    public void requirePossible(CommandContext context, String subject) {
        if (!yes && !context.console().terminal()) {
            throw new UsageException("purging " + subject + " needs a confirmation; add --yes");
        }
    }

    public boolean isConfirmed(CommandContext context, String what) throws IOException {
        return yes || ask(context, "Delete " + what + " permanently?", "nothing was purged");
    }

    /** Asks only on a terminal, for a command that scripts have always run without the option. */
    public boolean isConfirmedOnTerminal(CommandContext context, String what) throws IOException {
        return !asksOnTerminal(context) || ask(context, "Delete " + what + " permanently?", "nothing was deleted");
    }

    public boolean isSkipped() {
        return yes;
    }

    public boolean asksOnTerminal(CommandContext context) {
        return !yes && context.console().terminal();
    }

    public static boolean ask(CommandContext context, String question, String declined) throws IOException {
        context.err().print(question + " Type 'yes': ");
        context.err().flush();
        var reader = new BufferedReader(new InputStreamReader(context.console().in(), StandardCharsets.UTF_8));
        String answer = reader.readLine();
        boolean isConfirmed = answer != null && answer.strip().equals("yes");
        if (!isConfirmed) {
            context.err().println(declined);
        }
        return isConfirmed;
    }
}
