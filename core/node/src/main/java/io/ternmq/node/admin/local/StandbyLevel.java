package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.util.concurrent.TimeUnit;

/**
 * The highest feature level that the standbys of one destination support.
 *
 * @param reportedMs the log time of the last report
 * @param sinceMs the log time of the first report, which ranks the standbys; 0 if it is unknown
 */
public record StandbyLevel(int level, String destination, long reportedMs, long sinceMs) {
    /** By the destination's id. */
    public static final StateType<StandbyLevel> TYPE = StateType.of(StateKind.STANDBY_LEVEL, StandbyLevel.class);

    /** A standby that has not reported for this long counts as removed. */
    public static final int SILENT_DAYS_MAX = 3;

    public boolean isExpired(long nowMs) {
        return nowMs - reportedMs > TimeUnit.DAYS.toMillis(SILENT_DAYS_MAX);
    }

    /** Throws if a standby could not apply the log of a feature level. */
    public static void requireSupport(StateTable metadata, int wanted, long nowMs) {
        for (StandbyLevel standby : metadata.all(TYPE).values()) {
            if (standby.level < wanted && !standby.isExpired(nowMs)) {
                throw AdminException.invalid("level: " + wanted + " (expected: at most " + standby.level
                        + ", the newest of the standby at " + standby.destination + "; upgrade the standby first)");
            }
        }
    }
}
