package io.ternmq.cli;

import io.ternmq.cli.text.NearestWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

final class Misspelling {

    /** The names that other tools use for the same commands. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("publish", "pub"),
            Map.entry("produce", "pub"),
            Map.entry("send", "pub"),
            Map.entry("subscribe", "sub"),
            Map.entry("consume", "sub"),
            Map.entry("receive", "sub"),
            Map.entry("start", "server"),
            Map.entry("run", "server"),
            Map.entry("ls", "list"),
            Map.entry("browse", "list"),
            Map.entry("show", "describe"),
            Map.entry("info", "describe"),
            Map.entry("get", "describe"),
            Map.entry("stats", "describe"),
            Map.entry("add", "create"),
            Map.entry("new", "create"),
            Map.entry("rm", "delete"),
            Map.entry("remove", "delete"),
            Map.entry("drop", "delete"),
            Map.entry("update", "set"),
            Map.entry("alter", "set"),
            Map.entry("resend", "retry"),
            Map.entry("replay", "retry"),
            Map.entry("clear", "purge"),
            Map.entry("topics", "topic"),
            Map.entry("groups", "group"),
            Map.entry("consumer", "group"),
            Map.entry("deadletters", "dlq"),
            Map.entry("dead-letters", "dlq"),
            Map.entry("delayed", "timer"),
            Map.entry("timers", "timer"));

    private Misspelling() {}

    /** Returns the error in one line, with a suggestion if there is one. */
    static String explain(ParameterException error) {
        CommandLine line = error.getCommandLine();
        List<String> commands = List.copyOf(line.getSubcommands().keySet());
        if (error instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String word = unmatched.getUnmatched().get(0);
            if (word.startsWith("-")) {
                return error.getMessage() + didYouMean(NearestWord.of(word, options(line)));
            }
            if (!commands.isEmpty()) {
                return "unknown command '" + word + "'" + didYouMean(command(word, commands)) + " (expected: "
                        + String.join(", ", commands) + ")";
            }
        }
        boolean isIncomplete = error instanceof MissingParameterException && !commands.isEmpty();
        String message = String.valueOf(error.getMessage());
        return isIncomplete ? "which? (expected: " + String.join(", ", commands) + ")" : message;
    }

    private static Optional<String> command(String word, List<String> commands) {
        return Optional.ofNullable(SYNONYMS.get(word))
                .filter(commands::contains)
                .or(() -> NearestWord.of(word, commands))
                .or(() -> commands.stream()
                        .filter(command -> word.length() > 1 && command.startsWith(word))
                        .findFirst());
    }

    private static List<String> options(CommandLine line) {
        List<String> names = new ArrayList<>();
        line.getCommandSpec().options().forEach(option -> names.addAll(List.of(option.names())));
        return names;
    }

    private static String didYouMean(Optional<String> nearest) {
        return nearest.map(name -> "; did you mean '" + name + "'?").orElse("");
    }
}
