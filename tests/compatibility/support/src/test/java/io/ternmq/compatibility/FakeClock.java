package io.ternmq.compatibility;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** Gives a process a wrong clock, with the library of Debian's package {@code faketime}; without it, the clock is right. */
final class FakeClock {
    private static final String LIBRARY =
            System.getenv().getOrDefault("FAKETIME_LIBRARY", "/usr/$LIB/faketime/libfaketime.so.1");

    private FakeClock() {}

    /**
     * The program {@code faketime} does the same, but would stay between a test and the process that is to be stopped.
     *
     * @param ahead negative for a clock that is behind
     * @return what the process needs in its environment
     */
    static Map<String, String> environment(Duration ahead) {
        return Map.of(
                "LD_PRELOAD",
                LIBRARY,
                "FAKETIME",
                String.format(Locale.ROOT, "%+ds", ahead.toSeconds()),
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0"); // else waits with a time-out return at once
    }
}
