package io.ternmq.log.recovery;

import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.fault.UnknownRecordKindException;
import io.ternmq.log.segment.EntryScan;
import io.ternmq.protocol.message.MessageRecord;
import org.jspecify.annotations.Nullable;

/** Applies the records of replayed entries during recovery, and counts corruption for the recovery report. */
public final class Replay {
    private final IndexReplay indexes;
    private final RecoverableState state;
    private int corruptRecordCount;
    private int corruptEntryCount;
    private @Nullable String readOnlyReason;

    Replay(IndexReplay indexes, RecoverableState state) {
        this.indexes = indexes;
        this.state = state;
    }

    int corruptRecordCount() {
        return corruptRecordCount;
    }

    int corruptEntryCount() {
        return corruptEntryCount;
    }

    @Nullable
    String readOnlyReason() {
        return readOnlyReason;
    }

    /** Records an unreadable entry, whose content is unknown. */
    void onCorruptEntry(long position, long end) {
        corruptEntryCount++;
        indexes.dropTimestamps();
        mayHideControlRecords(position, end);
    }

    private void mayHideControlRecords(long position, long end) {
        if (readOnlyReason == null) {
            readOnlyReason = "corruption at positions " + position + " to " + end
                    + " of the log may hide changes of topics, groups or offsets; read-only until an operator accepts it";
        }
    }

    /** Applies all records of the entry. A corrupt message leaves a hole. */
    void entry(EntryScan scan, CorruptionTracker corruptionTracker) {
        EntryView entry = scan.entry();
        int corruptBefore = corruptRecordCount;
        entry.beginRows();
        while (entry.nextRow()) {
            boolean valid = entry.isRecordValid();
            if (!valid) {
                corruptRecordCount++;
                corruptionTracker.report(entry.recordPosition(), entry.recordBytes(), scan.recordProblem());
            }
            if (RecordKind.isMessage(entry.kind())) {
                indexes.message(entry, valid);
                if (valid) {
                    notifyMessage(entry, state);
                }
                if (corruptRecordCount == corruptBefore) { // a delta's timestamp needs its base
                    indexes.timestamp(entry);
                } else {
                    indexes.dropTimestamps();
                }
            } else if (valid) {
                control(entry);
            } else {
                mayHideControlRecords(entry.recordPosition(), entry.recordPosition() + entry.recordBytes());
            }
        }
    }

    private void control(EntryView entry) {
        if (entry.kind() == RecordKind.CORRUPTION_ACCEPTED) {
            readOnlyReason = null;
        } else if (entry.kind() == RecordKind.REMOVED) {
            indexes.removal(entry);
        } else if (entry.kind() == RecordKind.MARKER) {
            indexes.marker(entry);
        } else if (entry.kind() == RecordKind.MOVED_MARKER) {
            indexes.movedMarker(entry);
        } else if (entry.kind() > RecordKind.OWNER_MAX) {
            throw new UnknownRecordKindException(entry.kind());
        } else {
            int payloadBytes = entry.recordBytes() - ControlRecordLayout.PAYLOAD;
            int payload = entry.recordIndex() + ControlRecordLayout.PAYLOAD;
            state.apply(entry.kind(), entry.buffer(), payload, payloadBytes, entry.recordPosition(), entry.timeMs());
        }
    }

    /** Notifies the state of the message in the current row of the entry's table. */
    public static void notifyMessage(EntryView entry, RecoverableState state) {
        MessageRecord message = entry.kind() == RecordKind.MESSAGE ? entry.message() : null;
        if (message != null) {
            state.message(message.buffer(), message.recordIndex(), message.length(), entry.recordPosition());
        }
    }
}
