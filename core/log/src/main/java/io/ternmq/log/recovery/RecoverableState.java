package io.ternmq.log.recovery;

import io.ternmq.log.checkpoint.CheckpointedState;
import io.ternmq.log.fault.UnknownRecordKindException;
import org.agrona.DirectBuffer;

/** State that is rebuilt from a checkpoint and the records after it. */
public interface RecoverableState extends CheckpointedState {
    /**
     * Applies a replayed or replicated control record. Must be deterministic and read no clock.
     *
     * <p>Each restored slice has a stamp: the log end position when the slice was written. If the stamp is after
     * {@code position}, the slice already includes the record, and the record must not be applied to that slice again.
     *
     * @param kind 1 to 127, as passed to {@code CommitLog.appendControl}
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
}
