package io.ternmq.compatibility;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** How scenarios wait: for a condition, and for a time only where they are about that. */
final class Waiting {
    /** Three of the clients' rebalances: longer than anything takes on a machine that does much else besides. */
    private static final Duration LONGEST = Duration.ofSeconds(60);

    private static final long POLL_STEP_MS = 10;
    private static final long POLL_MS_MAX = 250;

    private Waiting() {}

    static ConditionFactory soon() {
        return within(LONGEST);
    }

    /** Polls with a backoff, because many conditions send requests and would slow down the server they wait for. */
    static ConditionFactory within(Duration timeout) {
        return Awaitility.await()
                .dontCatchUncaughtExceptions() // which would be those of other tests' clients
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min(POLL_MS_MAX, count * POLL_STEP_MS)))
                .pollDelay(Duration.ZERO)
                .atMost(timeout);
    }

    /** Lets real time pass, within which something is promised of which nobody outside can see whether it was done sooner. */
    static void letPass(Duration time) {
        within(time.plus(LONGEST)).pollDelay(time).until(() -> true);
    }
}
