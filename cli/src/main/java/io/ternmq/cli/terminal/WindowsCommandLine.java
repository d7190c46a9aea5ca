package io.ternmq.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits a command line by the rules of Microsoft's C runtime. On Windows, the JVM replaces characters outside the
 * system's code page with question marks and expands wildcards, so {@code tern.cmd} also passes its command line in an
 * environment variable.
 */
final class WindowsCommandLine {
    static final String VARIABLE = "TERN_COMMAND_LINE";

    /** The command line of the {@code cmd.exe} that runs {@code tern.cmd}. */
    static final String SHELL_VARIABLE = "TERN_SHELL_LINE";

    private WindowsCommandLine() {}

    /** Returns whether {@code cmd.exe} has cut the arguments at an unquoted {@code &} between a URL's parameters. */
    static boolean isCut(String line, String shellLine) {
        return line.contains("=")
                && Pattern.compile(Pattern.quote(line) + "&[\\w.-]+=")
                        .matcher(shellLine)
                        .find();
    }

    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        var word = new StringBuilder();
        boolean inWord = false;
        boolean inQuotes = false;
        int at = 0;
        while (at < line.length()) {
            char c = line.charAt(at++);
            if (!inQuotes && (c == ' ' || c == '\t')) {
                if (inWord) {
                    words.add(word.toString());
                    word.setLength(0);
                }
                inWord = false;
                continue;
            }
            inWord = true;
            if (c == '\\') {
                at = appendBackslashes(line, at - 1, word);
            } else if (c != '"') {
                word.append(c);
            } else if (inQuotes && line.startsWith("\"", at)) {
                word.append('"');
                at++;
            } else {
                inQuotes = !inQuotes;
            }
        }
        if (inWord) {
            words.add(word.toString());
        }
        return words;
    }

    /** Backslashes are escapes only before a quote. Returns the index after the characters that were used. */
    private static int appendBackslashes(String line, int start, StringBuilder word) {
        int end = start;
        while (line.startsWith("\\", end)) {
            end++;
        }
        int count = end - start;
        boolean beforeQuote = line.startsWith("\"", end);
        word.append("\\".repeat(beforeQuote ? count / 2 : count));
        if (beforeQuote && count % 2 == 1) {
            word.append('"');
            return end + 1;
        }
        return end;
    }
}
