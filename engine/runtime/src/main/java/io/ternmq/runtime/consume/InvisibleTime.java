package io.ternmq.runtime.consume;

import java.time.Duration;

/** The limits on lease durations. */
final class InvisibleTime {

    /**
     * A lease is extended by this duration before its message is dead-lettered. The extension fails if another member
     * has leased or acknowledged the message. In that case the message must not be dead-lettered.
     */
    static final Duration DEAD_LETTERING = Duration.ofSeconds(10);

    static final Duration MIN = Duration.ofSeconds(10);
    static final Duration MAX = Duration.ofHours(3);

    private InvisibleTime() {}

    static Duration check(Duration invisible) {
        if (invisible.compareTo(MIN) < 0 || invisible.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("invisible: " + invisible + " (expected: " + MIN + " to " + MAX + ")");
        }
        return invisible;
    }
}
