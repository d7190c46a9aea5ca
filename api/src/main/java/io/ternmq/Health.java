package io.ternmq;

import java.time.Instant;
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

    /** How severe a problem is, most severe first. */
    public enum Severity {
        /** Requests fail, data is at risk, or one more failure will stop the cluster. */
        CRITICAL,
        /** Something needs attention before it becomes critical, or affects only one application. */
        WARNING,
        /** Advice about the setup. */
        NOTICE
    }

    /**
     * One entry in {@link Admin#problems}.
     *
     * @param kind a stable code, such as {@code disk-full}; the manual's page of problems lists them all
     * @param severity how severe it is
     * @param subject the name of the affected node, shard, group, limit or file; empty for the whole server
     * @param node the cluster node on which the problem exists; empty for a single server or the whole cluster
     * @param since when the problem began, or was first seen
     * @param detail what is wrong, with the measured values; its wording may change between versions
     * @param impact what the problem means for clients
     * @param remedy what an operator should do; may be empty
     */
    public record Problem(
            String kind,
            Severity severity,
            String subject,
            String node,
            Instant since,
            String detail,
            String impact,
            String remedy) {}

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
