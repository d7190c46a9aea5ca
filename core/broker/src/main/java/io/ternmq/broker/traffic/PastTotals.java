package io.ternmq.broker.traffic;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;

/**
 * Periodic samples of the traffic totals, for short-term rates and the totals at midnight. The owner must sample
 * regularly. Thread-safe.
 */
public final class PastTotals {
    /** Covers ten minutes at one sample every ten seconds. */
    private static final int MOMENTS = 62;

    private static final double SECOND_MS = 1_000;

    private final Moment[] moments = new Moment[MOMENTS];
    private int count;
    private LocalDate day = LocalDate.MIN;
    private Moment today = Moment.NONE;
    private Moment yesterday = Moment.NONE;

    /**
     * The totals since startup at one point in time.
     *
     * @param given messages delivered to groups
     * @param answers the responses that carried them
     */
    public record Moment(long ms, long sent, long given, long answers) {
        static final Moment NONE = new Moment(0, 0, 0, 0);
    }

    /**
     * Rates per second.
     *
     * @param given messages delivered to groups
     * @param answers the responses that carried them
     */
    public record Rates(double sent, double given, double answers) {}

    PastTotals() {}

    synchronized void note(Moment now) {
        LocalDate newDay = LocalDate.ofInstant(Instant.ofEpochMilli(now.ms), ZoneId.systemDefault());
        if (newDay.isAfter(day)) {
            yesterday = newDay.minusDays(1).equals(day) ? today : last();
            today = last();
            day = newDay;
        }
        moments[count % MOMENTS] = now;
        count++;
    }

    private Moment last() {
        return count == 0 ? Moment.NONE : moments[(count - 1) % MOMENTS];
    }

    /** Returns the rates over at least {@code overMs}, or over the available history if that is shorter. */
    synchronized Rates rates(Moment now, long overMs) {
        Moment then = now;
        for (int i = count - 1; i >= Math.max(0, count - MOMENTS) && now.ms - then.ms < overMs; i--) {
            then = moments[i % MOMENTS];
        }
        double seconds = Math.max(1, (now.ms - then.ms) / SECOND_MS);
        return new Rates(
                (now.sent - then.sent) / seconds,
                (now.given - then.given) / seconds,
                (now.answers - then.answers) / seconds);
    }

    /** Returns the totals at the last local midnight; zero if the process started today. */
    public synchronized Moment atMidnight() {
        return today;
    }

    /** Returns the totals at the midnight before that. */
    public synchronized Moment atMidnightBefore() {
        return yesterday;
    }
}
