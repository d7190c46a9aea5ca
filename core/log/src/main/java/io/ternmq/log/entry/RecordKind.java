package io.ternmq.log.entry;

import io.ternmq.log.index.Marker;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.log.index.Removal;

/** The record kinds. Kinds 1 to 127 are control records defined by the log's owner. */
public final class RecordKind {
    public static final int MESSAGE = 0;
    public static final int OWNER_MIN = 1;
    public static final int OWNER_MAX = 127;
    /**
     * The operator accepted the preceding corruption, so the log is writable again. The payload is eight bytes. They
     * are intended for the position of the first corruption, but are currently always zero.
     */
    public static final int CORRUPTION_ACCEPTED = 128;

    /**
     * A message copied to the end of the log so that retention does not delete it. The copy has the same queue and
     * offset, and a new position.
     */
    public static final int MOVED = 129;

    /** Compaction has removed messages. The log applies this itself, because a rebuild of the index needs it. */
    public static final int REMOVED = Removal.KIND;

    /** A transaction has ended in a queue. The log applies this itself, because it takes an offset. */
    public static final int MARKER = Marker.KIND;

    /** Like {@link #MOVED}, for a marker. */
    public static final int MOVED_MARKER = MovedMarker.KIND;

    private RecordKind() {}

    public static boolean isMessage(int kind) {
        return kind == MESSAGE || kind == MOVED;
    }
}
