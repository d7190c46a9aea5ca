package io.ternmq.cli.terminal;

import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/** A progress line that is redrawn in place. Prints nothing without a terminal. Not thread-safe. */
public final class ProgressLine {

    private static final long EVERY_NS = 200_000_000;

    private final Console console;
    private final NanoClock clock;
    private long shownNs;
    private int shownChars;

    public ProgressLine(Console console, NanoClock clock) {
        this.console = console;
        this.clock = clock;
        this.shownNs = clock.nanoTime();
    }

    public void show(Supplier<String> text) {
        long nowNs = clock.nanoTime();
        if (console.terminal() && nowNs - shownNs >= EVERY_NS) {
            shownNs = nowNs;
            draw(text.get());
        }
    }

    public void clear() {
        if (shownChars > 0) {
            draw("");
        }
    }

    private void draw(String text) {
        // The classic console of Windows prints escape sequences as text.
        String line = WindowsConsole.IS_WINDOWS ? " ".repeat(shownChars) + "\r" + text : text + "\033[K";
        console.err().print("\r" + line);
        console.err().flush();
        shownChars = text.length();
    }
}
