package io.ternmq.cli.terminal;

import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * A command's standard streams; tests supply their own.
 *
 * @param out the stream for results, in UTF-8 except to a Windows console; the code that writes to it must flush it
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

    /** Set by the launcher script, because Java cannot tell whether standard error is a terminal. */
    private static final String TERMINAL_PROPERTY = "tern.terminal";
    /** Set by the launcher script to tell whether standard input is a terminal. */
    private static final String TYPED_PROPERTY = "tern.typed";

    public static Console system() {
        // System.out swallows write errors. A PrintWriter's checkError reports them only if the PrintWriter wraps
        // System.out directly.
        Charset charset = WindowsConsole.charset("stdout");
        PrintWriter out = charset.equals(StandardCharsets.UTF_8)
                ? new Utf8Output(System.out)
                : new PrintWriter(System.out, false, charset);
        var err = new PrintWriter(new OutputStreamWriter(System.err, WindowsConsole.charset("stderr")), true);
        boolean isWindowsConsole = WindowsConsole.isAttached();
        return new Console(
                System.in,
                out,
                err,
                isWindowsConsole || Boolean.getBoolean(TERMINAL_PROPERTY),
                isWindowsConsole || Boolean.getBoolean(TYPED_PROPERTY),
                PipeReader.ofStandardOutput());
    }

    /**
     * Flushes the streams, and returns the status with which a command must end: its own, unless that would report
     * success although a part of the result was not written.
     */
    public int finish(int status) {
        boolean isIncomplete = out.checkError() && !reader.hasLeftAsAllowed();
        // A program that closes its end of a pipe, as 'head' does, needs no explanation.
        if (isIncomplete && !reader.isGone()) {
            err.println("tern: cannot write to standard output, so the result is incomplete; is its disk full?");
        }
        err.flush();
        return isIncomplete && status == ExitStatus.OK ? ExitStatus.FAILED : status;
    }
}
