package io.ternmq.broker.traffic;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;

/**
 * Periodic samples of the traffic totals, for short-term rates and the totals at midnight. The owner must sample
 * regularly. Thread-safe.
 */
public final class PastTotals {
    /** The number of samples kept: ten minutes at one sample every ten seconds. */
    private static final int SAMPLES = 62;

    private static final double SECOND_MS = 1_000;

    private final Sample[] samples = new Sample[SAMPLES];
    private int count;
    private LocalDate day = LocalDate.MIN;
    private Sample today = Sample.NONE;
    private Sample yesterday = Sample.NONE;

    /** The totals since startup at one point in time. */
    public record Sample(long ms, long sent, long delivered, long responses) {
        static final Sample NONE = new Sample(0, 0, 0, 0);
    }

    /** Rates per second. */
    public record Rates(double sent, double delivered, double responses) {}

    PastTotals() {}

    synchronized void record(Sample now) {
        LocalDate newDay = LocalDate.ofInstant(Instant.ofEpochMilli(now.ms), ZoneId.systemDefault());
        if (newDay.isAfter(day)) {
            yesterday = newDay.minusDays(1).equals(day) ? today : last();
            today = last();
            day = newDay;
        }
        samples[count % SAMPLES] = now;
        count++;
    }

    private Sample last() {
        return count == 0 ? Sample.NONE : samples[(count - 1) % SAMPLES];
    }

    /** Returns the rates over at least {@code overMs}, or over the available history if that is shorter. */
    synchronized Rates rates(Sample now, long overMs) {
        Sample then = now;
        for (int i = count - 1; i >= Math.max(0, count - SAMPLES) && now.ms - then.ms < overMs; i--) {
            then = samples[i % SAMPLES];
        }
        double seconds = Math.max(1, (now.ms - then.ms) / SECOND_MS);
        return new Rates(
                (now.sent - then.sent) / seconds,
                (now.delivered - then.delivered) / seconds,
                (now.responses - then.responses) / seconds);
    }

    /** Returns the totals at the last local midnight; zero if the process started today. */
    public synchronized Sample atMidnight() {
        return today;
    }

    /** Returns the totals at the start of yesterday, in local time. */
    public synchronized Sample atPreviousMidnight() {
        return yesterday;
    }
}
