package io.ternmq.server.cli;

import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.client.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs commands in this process and keeps what the last one printed. */
public final class CommandRun {

    private volatile StringWriter out = new StringWriter();
    private volatile StringWriter err = new StringWriter();

    public int run(String... arguments) {
        return runWithInput("", arguments);
    }

    public int runWithInput(String input, String... arguments) {
        return runWithInput(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), arguments);
    }

    int runWithInput(InputStream in, String... arguments) {
        out = new StringWriter();
        err = new StringWriter();
        return Main.run(
                List.of(arguments),
                new Console(in, new PrintWriter(out), new PrintWriter(err), false, false, OutputReader.IMMEDIATE));
    }

    public String out() {
        return out.toString();
    }

    public String err() {
        return err.toString();
    }

    JsonObject json() {
        return JsonObject.read(out());
    }
}
