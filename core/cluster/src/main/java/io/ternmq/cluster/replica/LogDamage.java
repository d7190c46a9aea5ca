package io.ternmq.cluster.replica;

import io.ternmq.log.CommitLog;
import org.jspecify.annotations.Nullable;

/** Damage that recovery has found in a log and that online repair cannot fix. Only a new copy of the log does. */
public final class LogDamage {
    private LogDamage() {}

    /** Describes the damage; null if there is none. */
    public static @Nullable String of(CommitLog log) {
        long missingBytes = log.recoveryReport().missingBytes();
        return log.readOnlyReason() != null || missingBytes == 0
                ? log.readOnlyReason()
                : "segment files with " + missingBytes + " bytes are missing or truncated";
    }
}
