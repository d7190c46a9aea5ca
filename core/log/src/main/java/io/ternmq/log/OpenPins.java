package io.ternmq.log;

import io.ternmq.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The pins of running backups. Code that deletes files holds this object's monitor from asking until they have left the
 * log, so that a new pin either keeps a file or does not list it. Thread-safe.
 */
final class OpenPins {
    private final List<LogPin> pins = new ArrayList<>();
    private final AtomicInteger closedCount = new AtomicInteger();

    synchronized void add(LogPin pin) {
        pins.add(pin);
    }

    synchronized void remove(LogPin pin) {
        if (pins.remove(pin)) {
            closedCount.incrementAndGet();
        }
    }

    /** Changes whenever a pin is closed. Takes no lock. */
    int closedCount() {
        return closedCount.get();
    }

    synchronized boolean isAnyOpen() {
        return !pins.isEmpty();
    }

    synchronized boolean needs(Segment segment) {
        return pins.stream().anyMatch(pin -> pin.needs(segment));
    }
}
