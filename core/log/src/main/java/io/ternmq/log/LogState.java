package io.ternmq.log;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * The state machine built from control records, implemented by the log's owner. A checkpoint stores the state in
 * independent parts, called slices.
 *
 * <p>Recovery calls {@link #attach}, then {@link #restoreSlice} for each slice of the newest valid checkpoint (if
 * any), then {@link #apply} for each control record after that checkpoint. Calls come from the thread that opens the
 * log, and afterwards from the writer thread.
 */
public interface LogState {
    /**
     * Called once, before any other method. The log is not open yet: only {@link CommitLog#queues()} and
     * {@link CommitLog#trim} may be used.
     */
    default void attach(CommitLog log) {}

    /**
     * Applies a replayed or replicated control record. Must be deterministic and read no clock.
     *
     * <p>Each restored slice has a stamp: the log end position when the slice was written. If the stamp is after
     * {@code position}, the slice already includes the record, and the record must not be applied to that slice again.
     *
     * @param kind 1 to 127, as passed to {@link CommitLog#appendControl}
     * @param buffer holds the record's payload; valid only during the call
     * @param position the record's log position
     * @param timeMs the timestamp of the record's entry
     * @throws UnknownRecordKindException if this version does not know the kind; opening the log then fails
     */
    void apply(int kind, DirectBuffer buffer, int index, int length, long position, long timeMs);

    /**
     * Called for each replayed or replicated message. The same message may be reported again after a restart.
     *
     * @param buffer holds the record; valid only during the call
     * @param position the record's log position
     */
    default void message(DirectBuffer buffer, int index, int length, long position) {}

    /**
     * Returns the number of slices of the state. The number is read when a checkpoint begins, and must not change
     * until that checkpoint ends.
     */
    int sliceCount();

    /** Writes the current content of one slice. Keep it to a few hundred KiB, since this blocks the writer thread. */
    void writeSlice(int slice, SliceOutput out);

    /**
     * Restores one slice.
     *
     * @param stamp the log end position when the slice was written; the slice includes exactly the records before that
     *     position
     */
    void restoreSlice(int slice, SliceInput in, long stamp);

    /**
     * How far the last backup to one destination has copied the log.
     *
     * @param isOwn whether the destination is the one in the server's settings
     * @param position the position of the last entry that was copied
     */
    record BackupPosition(boolean isOwn, long position, long timeMs) {}

    /** Returns the level of the formats that the log may write. */
    default FeatureLevel featureLevel() {
        return FeatureLevel.V0_1;
    }

    /** Returns the progress of backups, which delays the deletion of trimmed segments. */
    default List<BackupPosition> backupPositions() {
        return List.of();
    }
}
