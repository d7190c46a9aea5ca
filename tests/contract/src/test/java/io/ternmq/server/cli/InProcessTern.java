package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.OutputReader;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/** Runs {@code tern} without the cost of starting a JVM. */
public final class InProcessTern {
    private InProcessTern() {}

    /** Returns the standard output of a command, which must succeed. */
    public static String run(List<String> arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        var console = new Console(
                InputStream.nullInputStream(),
                new PrintWriter(out),
                new PrintWriter(err),
                false,
                false,
                OutputReader.IMMEDIATE);
        assertThat(Main.run(arguments, console))
                .as("%s: %s %s", arguments, out, err)
                .isZero();
        return out.toString();
    }
}
