package io.ternmq.cli.doctor;

import static io.ternmq.admin.problem.ClusterRules.SKEW_MS_MAX;

import io.ternmq.admin.NodeReport;
import java.util.Collection;
import java.util.Comparator;

/** The lower and upper bound of the difference between a node's clock and the local clock, in milliseconds. */
record ClockOffset(String node, long minMs, long maxMs) {

    private static final String REMEDY =
            "synchronize the clocks by NTP: delays, schedules and retention follow the leader's clock";

    /** Computes the bounds of the clock offset. The node read its clock between the request and the response. */
    static ClockOffset of(String node, long requestMs, NodeReport report, long responseMs) {
        return new ClockOffset(
                node,
                report.ended().toEpochMilli() - responseMs,
                report.started().toEpochMilli() - requestMs);
    }

    /** Compares the nodes' clocks with this machine's, ignoring differences that network latency could explain. */
    static Finding check(Collection<ClockOffset> offsets) {
        ClockOffset ahead = offsets.stream()
                .max(Comparator.comparingLong(ClockOffset::minMs))
                .orElseThrow();
        ClockOffset behind = offsets.stream()
                .min(Comparator.comparingLong(ClockOffset::maxMs))
                .orElseThrow();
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
