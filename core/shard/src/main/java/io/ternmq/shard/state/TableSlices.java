package io.ternmq.shard.state;

import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.record.RecordOutput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/**
 * The rows of the state table at one moment, which a checkpoint writes in slices of about equal size. Rows are
 * immutable, so only their references are copied. The table may change while the slices are written.
 */
final class TableSlices {
    private final Deque<StateId> ids;
    private final Deque<StateValue> values;
    private final long bytesPerSlice;
    private int slicesLeft;

    TableSlices(StateTable table, int rowCount, long rowBytes, int sliceCount) {
        this.ids = new ArrayDeque<>(rowCount);
        this.values = new ArrayDeque<>(rowCount);
        this.bytesPerSlice = rowBytes / sliceCount;
        this.slicesLeft = sliceCount;
        table.forEach((id, value) -> {
            ids.add(id);
            values.add(value);
        });
    }

    /** Writes the next slice, and returns whether more follow. */
    boolean writeNext(RecordOutput out) {
        var part = new StateTable();
        boolean isLast = --slicesLeft == 0;
        for (long bytes = 0; !ids.isEmpty() && (isLast || bytes <= bytesPerSlice); ) {
            bytes += HeapBytes.storedBytes(ids.element(), values.element());
            part.apply(ids.remove(), values.remove());
        }
        StateSnapshot.write(Map.of(), part, out);
        return !isLast;
    }
}
