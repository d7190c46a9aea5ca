package io.ternmq.cli.doctor;

import io.ternmq.admin.NodeReport;
import java.util.Collection;
import java.util.Comparator;

/** The lower and upper bound of the difference between a node's clock and the local clock, in milliseconds. */
record ClockOffset(String node, long minMs, long maxMs) {
    /** The clock skew at which a cluster stops choosing a node as leader. */
    private static final long SKEW_MS_MAX = 1_000;

    private static final String REMEDY =
            "synchronize the clocks by NTP: delays, schedules and retention follow the leader's clock";

    /** Computes the bounds of the clock offset. The node read its clock between the request and the response. */
    static ClockOffset of(String node, long requestMs, NodeReport report, long responseMs) {
        return new ClockOffset(
                node,
                report.ended().toEpochMilli() - responseMs,
                report.started().toEpochMilli() - requestMs);
    }

    /** Checks the clock skew between nodes, ignoring differences that network latency could explain. */
    static Finding check(Collection<ClockOffset> offsets) {
        ClockOffset ahead = offsets.stream()
                .max(Comparator.comparingLong(ClockOffset::minMs))
                .orElseThrow();
        ClockOffset behind = offsets.stream()
                .min(Comparator.comparingLong(ClockOffset::maxMs))
                .orElseThrow();
        if (ahead.minMs - behind.maxMs > SKEW_MS_MAX) {
            return Finding.fail(
                    "clock",
                    ahead.node + " is " + (ahead.minMs - behind.maxMs) + " ms ahead of " + behind.node,
                    REMEDY);
        }
        if (ahead.minMs > SKEW_MS_MAX) {
            return Finding.warn("clock", ahead.minMs + " ms ahead of this machine", REMEDY)
                    .on(ahead.node);
        }
        return behind.maxMs < -SKEW_MS_MAX
                ? Finding.warn("clock", -behind.maxMs + " ms behind this machine", REMEDY)
                        .on(behind.node)
                : Finding.ok("clock", "no skew of more than a second");
    }
}
