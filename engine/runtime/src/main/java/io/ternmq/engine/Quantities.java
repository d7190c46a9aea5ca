package io.ternmq.engine;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;
import java.time.Duration;
import java.util.Optional;

/** Parses sizes and durations in an engine's settings. */
public final class Quantities {
    private static final Duration UNLIMITED = Duration.ofMillis(Long.MAX_VALUE);

    private Quantities() {}

    /** See {@link SizeText#parse}. */
    public static Optional<Long> bytes(String text) {
        return SizeText.parse(text);
    }

    /** Parses a duration that has no limit; see {@link DurationText#parse}. */
    public static Optional<Duration> time(String text) {
        return DurationText.parse(text, UNLIMITED);
    }
}
