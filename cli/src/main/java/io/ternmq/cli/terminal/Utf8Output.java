package io.ternmq.cli.terminal;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** A writer that also takes text that is already encoded. */
final class Utf8Output extends PrintWriter {
    private final PrintStream stream;

    Utf8Output(PrintStream stream) {
        super(stream, false, StandardCharsets.UTF_8);
        this.stream = stream;
    }

    void write(byte[] utf8, int length) {
        flush();
        stream.write(utf8, 0, length);
    }
}
