package io.ternmq.protocol.limit;

import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;

/** Logs at most one warning per category and period, with a count of the suppressed ones. Thread-safe. */
public final class RateLimitedLog {
    private static final long PERIOD_MS = 10_000;
    private static final int CATEGORIES_MAX = 1_000;

    private final Logger log;
    private final EpochClock clock;
    private final Map<String, CategoryState> states = new HashMap<>();

    public RateLimitedLog(Logger log, EpochClock clock) {
        this.log = log;
        this.clock = clock;
    }

    /**
     * Logs the message unless its category was logged recently.
     *
     * @param category the category, from a small fixed set
     * @param message a single line
     */
    public void warn(String category, String message) {
        int suppressed = admit(category);
        if (suppressed == 0) {
            log.warn("{}", message);
        } else if (suppressed > 0) {
            log.warn("{} ({} similar messages suppressed)", message, suppressed);
        }
    }

    /**
     * Returns the number of warnings suppressed before this one, or a negative value if this one is suppressed too.
     */
    private synchronized int admit(String category) {
        long nowMs = clock.time();
        CategoryState state = states.get(category);
        if (state != null && nowMs < state.nextMs) {
            state.suppressed++;
            return -1;
        }
        if (state == null) {
            if (states.size() >= CATEGORIES_MAX) {
                return -1;
            }
            state = new CategoryState();
            states.put(category, state);
        }
        int suppressed = state.suppressed;
        state.suppressed = 0;
        state.nextMs = nowMs + PERIOD_MS;
        return suppressed;
    }

    private static final class CategoryState {
        private long nextMs;
        private int suppressed;
    }
}
