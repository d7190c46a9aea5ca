package io.ternmq.cli.terminal;

import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/**
 * A command's standard streams; tests supply their own.
 *
 * @param out the stream for results, in UTF-8; the code that writes to it must flush it
 * @param err the stream for errors and progress
 * @param terminal whether {@code err} is a terminal
 * @param interactiveInput whether {@code in} is a terminal
 * @param reader the process that reads {@code out}
 */
public record Console(
        InputStream in,
        PrintWriter out,
        PrintWriter err,
        boolean terminal,
        boolean interactiveInput,
        OutputReader reader) {

    /** Set by the launcher script, because Java 17 cannot tell whether standard error is a terminal. */
    private static final String TERMINAL_PROPERTY = "tern.terminal";
    /** Set by the launcher script to tell whether standard input is a terminal. */
    private static final String TYPED_PROPERTY = "tern.typed";

    /** Returns the process's standard streams. */
    public static Console system() {
        // System.out swallows write errors. A PrintWriter's checkError reports them only if the PrintWriter wraps
        // System.out directly.
        var out = new PrintWriter(System.out, false, StandardCharsets.UTF_8);
        var err = new PrintWriter(new OutputStreamWriter(System.err, StandardCharsets.UTF_8), true);
        return new Console(
                System.in,
                out,
                err,
                Boolean.getBoolean(TERMINAL_PROPERTY),
                Boolean.getBoolean(TYPED_PROPERTY),
                PipeReader.ofStandardOutput());
    }
}
