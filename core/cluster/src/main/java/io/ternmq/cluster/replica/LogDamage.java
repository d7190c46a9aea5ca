package io.ternmq.cluster.replica;

import io.ternmq.log.CommitLog;
import io.ternmq.log.recovery.RecoveryReport;
import org.jspecify.annotations.Nullable;

/** Damage that recovery has found in a log and that online repair cannot fix. Only a new copy of the log does. */
public final class LogDamage {
    private LogDamage() {}

    /** Describes the damage; null if there is none. */
    public static @Nullable String of(CommitLog log) {
        RecoveryReport report = log.recoveryReport();
        if (log.readOnlyReason() != null) {
            return log.readOnlyReason();
        }
        if (report.missingBytes() > 0) {
            return "segment files with " + report.missingBytes() + " bytes are missing or truncated";
        }
        // Replay leaves such a message out of the indexes and the state, so repairing its bytes would not restore it.
        return report.corruptRecords() == 0
                ? null
                : "corrupt records after the last checkpoint: " + report.corruptRecords();
    }
}
