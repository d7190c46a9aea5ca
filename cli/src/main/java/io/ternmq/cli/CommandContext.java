package io.ternmq.cli;

import io.ternmq.cli.terminal.Console;
import java.io.PrintWriter;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The dependencies of every command.
 *
 * @param clock the wall clock
 * @param nanoClock the monotonic clock
 */
public record CommandContext(Console console, EpochClock clock, NanoClock nanoClock, ServerParts serverParts) {

    public PrintWriter out() {
        return console.out();
    }

    public PrintWriter err() {
        return console.err();
    }
}
