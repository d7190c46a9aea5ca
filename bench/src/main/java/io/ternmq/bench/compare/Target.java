package io.ternmq.bench.compare;

import java.util.Locale;

/**
 * The target for a metric.
 *
 * @param kind how the limit is applied
 * @param limit a ratio of TernMQ's value to RocketMQ's, or an absolute value
 */
record Target(Kind kind, double limit) {
    /**
     * A throughput target also counts as met if TernMQ reaches this fraction of the client's ceiling. The ceiling is
     * the client's throughput against the null responder, a server that only responds and stores nothing.
     */
    private static final double CEILING_SHARE = 0.85;

    enum Kind {
        /** The ratio is at least the limit. */
        RATIO_AT_LEAST("≥ %s ×"),
        /** The ratio is at most the limit. */
        RATIO_AT_MOST("≤ %s ×"),
        /** The absolute value is at most the limit. */
        FIGURE_AT_MOST("≤ %s");

        private final String format;

        Kind(String format) {
            this.format = format;
        }
    }

    /** @param nullResponder the value measured against the no-op server; NaN if it was not measured */
    boolean isMet(double ternMq, double rocketMq, double nullResponder) {
        return switch (kind) {
            case RATIO_AT_LEAST -> ternMq >= limit * rocketMq || ternMq >= CEILING_SHARE * nullResponder;
            case RATIO_AT_MOST -> ternMq <= limit * rocketMq;
            case FIGURE_AT_MOST -> ternMq <= limit;
        };
    }

    /** Returns whether the target can be checked without RocketMQ's value. */
    boolean isAbsolute() {
        return kind == Kind.FIGURE_AT_MOST;
    }

    @Override
    public String toString() {
        String number = limit == Math.rint(limit)
                ? String.format(Locale.ROOT, "%.0f", limit)
                : String.format(Locale.ROOT, "%s", limit);
        return String.format(Locale.ROOT, kind.format, number);
    }
}
