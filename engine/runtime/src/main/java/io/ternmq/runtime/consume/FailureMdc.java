package io.ternmq.runtime.consume;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Keeps the MDC in which the current thread's handler failed. A failure is logged after the interceptors have returned,
 * and by then a tracer has removed its ids from the MDC. Thread-safe.
 */
final class FailureMdc {

    @SuppressWarnings("ThreadLocalUsage") // per subscription, so that a copy does not outlive it
    private final ThreadLocal<@Nullable Map<String, String>> captured = new ThreadLocal<>();

    /** Forgets a failure that an interceptor has swallowed, or that has been logged. */
    void reset() {
        if (captured.get() != null) {
            captured.remove();
        }
    }

    /** Only the first call after {@link #reset} counts, since the innermost interceptor has the most entries. */
    void capture() {
        if (captured.get() == null) {
            captured.set(MDC.getCopyOfContextMap());
        }
    }

    void run(Runnable action) {
        Map<String, String> entries = captured.get();
        if (entries == null) {
            action.run();
            return;
        }
        Map<String, String> previous = MDC.getCopyOfContextMap();
        MDC.setContextMap(entries);
        try {
            action.run();
        } finally {
            if (previous == null) {
                MDC.clear();
            } else {
                MDC.setContextMap(previous);
            }
        }
    }
}
