package io.ternmq.broker.access;

import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;

/** Logs at most one warning per category and period, with a count of the suppressed ones. Thread-safe. */
public final class RateLimitedLog {
    private static final long PERIOD_MS = 10_000;
    private static final int TOPICS_MAX = 1_000;

    private final Logger log;
    private final EpochClock clock;
    private final Map<String, Complaint> complaints = new HashMap<>();

    public RateLimitedLog(Logger log, EpochClock clock) {
        this.log = log;
        this.clock = clock;
    }

    /**
     * Logs the message unless its category was logged recently.
     *
     * @param topic the category, from a small fixed set
     * @param message a single line
     */
    public void warn(String topic, String message) {
        int leftOut = admit(topic);
        if (leftOut == 0) {
            log.warn("{}", message);
        } else if (leftOut > 0) {
            log.warn("{} ({} similar messages suppressed)", message, leftOut);
        }
    }

    /**
     * Returns the number of warnings suppressed before this one, or a negative value if this one is suppressed too.
     */
    private synchronized int admit(String topic) {
        long nowMs = clock.time();
        Complaint complaint = complaints.get(topic);
        if (complaint != null && nowMs < complaint.nextMs) {
            complaint.leftOut++;
            return -1;
        }
        if (complaint == null) {
            if (complaints.size() >= TOPICS_MAX) {
                return -1;
            }
            complaint = new Complaint();
            complaints.put(topic, complaint);
        }
        int leftOut = complaint.leftOut;
        complaint.leftOut = 0;
        complaint.nextMs = nowMs + PERIOD_MS;
        return leftOut;
    }

    private static final class Complaint {
        private long nextMs;
        private int leftOut;
    }
}
