package io.ternmq;

import java.util.List;

/**
 * The result of a health check.
 *
 * @param status the overall status
 * @param reasons one line per problem; empty if the status is {@link Status#UP}
 */
public record Health(Status status, List<String> reasons) {

    /** Healthy, with no problems. */
    public static final Health UP = new Health(Status.UP, List.of());

    /** The overall health status. */
    public enum Status {
        /** Fully operational. */
        UP,
        /** Messages can be consumed, but a problem needs attention. */
        DEGRADED,
        /** Not operational. */
        DOWN
    }

    /** Creates the result with a copy of the reasons. */
    public Health {
        reasons = List.copyOf(reasons);
    }

    /**
     * Creates the result for an operational instance.
     *
     * @param reasons the problems that need attention, if any
     * @return {@link Status#DEGRADED}, or {@link Status#UP} if there are none
     */
    public static Health degradedBy(List<String> reasons) {
        return reasons.isEmpty() ? UP : new Health(Status.DEGRADED, reasons);
    }

    /**
     * Creates the result for an instance that is not operational.
     *
     * @param reason the cause
     * @return a result with {@link Status#DOWN}
     */
    public static Health down(String reason) {
        return new Health(Status.DOWN, List.of(reason));
    }
}
