package io.ternmq.shard.record;

import java.util.ArrayList;
import java.util.List;

/** A batch of committed consumer offsets. */
public record OffsetsCommitted(List<CommittedOffset> offsets) implements ControlRecord {
    static final int KIND = 5;
    /**
     * The maximum number of offsets per record. It keeps a record within the log's size limit even with the longest
     * names.
     */
    private static final int ROWS_MAX = 1_000;

    private static final int ROW_BYTES_MIN = 3 * Integer.BYTES + Long.BYTES;

    public OffsetsCommitted {
        offsets = List.copyOf(offsets);
    }

    /** Splits the offsets into records; none for an empty list. */
    public static List<OffsetsCommitted> inParts(List<CommittedOffset> offsets) {
        List<OffsetsCommitted> parts = new ArrayList<>(1);
        for (int from = 0; from < offsets.size(); from += ROWS_MAX) {
            parts.add(new OffsetsCommitted(offsets.subList(from, Math.min(offsets.size(), from + ROWS_MAX))));
        }
        return parts;
    }

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.intValue(offsets.size());
        for (CommittedOffset row : offsets) {
            out.string(row.group()).string(row.topic()).intValue(row.queueId()).longValue(row.offset());
        }
    }

    public static OffsetsCommitted decode(RecordInput in) {
        int count = in.count(ROW_BYTES_MIN);
        List<CommittedOffset> rows = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            rows.add(new CommittedOffset(in.string(), in.string(), in.intValue(), in.longValue()));
        }
        return new OffsetsCommitted(rows);
    }
}
