package io.ternmq.cli.terminal;

import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/** A progress line that is redrawn in place. Prints nothing without a terminal. Not thread-safe. */
public final class ProgressLine {

    private static final long EVERY_NS = 200_000_000;
    private static final String CLEAR_TO_END = "\033[K";

    private final Console console;
    private final NanoClock clock;
    private long shownNs;
    private boolean visible;

    public ProgressLine(Console console, NanoClock clock) {
        this.console = console;
        this.clock = clock;
        this.shownNs = clock.nanoTime();
    }

    public void show(Supplier<String> text) {
        long nowNs = clock.nanoTime();
        if (console.terminal() && nowNs - shownNs >= EVERY_NS) {
            shownNs = nowNs;
            visible = true;
            console.err().print("\r" + text.get() + CLEAR_TO_END);
            console.err().flush();
        }
    }

    public void clear() {
        if (visible) {
            console.err().print("\r" + CLEAR_TO_END);
            console.err().flush();
        }
    }
}
