package io.ternmq.log;

import io.ternmq.log.recovery.RecoverableState;
import java.util.List;

/**
 * The state machine built from control records, implemented by the log's owner. A checkpoint stores the state in
 * independent parts, called slices.
 *
 * <p>Recovery calls {@link #attach}, then {@link #restoreSlice} for each slice of the newest valid checkpoint (if
 * any), then {@link #apply} for each control record after that checkpoint. Calls come from the thread that opens the
 * log, and afterwards from the writer thread.
 */
public interface LogState extends RecoverableState {
    /**
     * Called once, before any other method. The log is not open yet: only {@link CommitLog#queues()},
     * {@link CommitLog#trim} and {@link CommitLog#free} may be used.
     */
    default void attach(CommitLog log) {}

    /**
     * How far the last backup to one destination has copied the log.
     *
     * @param isOwn whether the destination is the one in the server's settings
     * @param position the position of the last entry that was copied
     */
    record BackupPosition(boolean isOwn, long position, long timeMs) {}

    /** Returns the progress of backups, which delays the deletion of trimmed segments. */
    default List<BackupPosition> backupPositions() {
        return List.of();
    }
}
