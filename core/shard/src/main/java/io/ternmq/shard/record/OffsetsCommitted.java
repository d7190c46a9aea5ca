package io.ternmq.shard.record;

import java.util.ArrayList;
import java.util.List;

/** A batch of committed consumer offsets. */
public record OffsetsCommitted(List<CommittedOffset> offsets) implements ControlRecord {
    static final int KIND = 5;

    /** The kind of a record in which any offset has a leader epoch. */
    static final int KIND_WITH_EPOCHS = 39;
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
        return hasEpochs() ? KIND_WITH_EPOCHS : KIND;
    }

    public boolean hasEpochs() {
        return offsets.stream().anyMatch(row -> row.leaderEpoch() != CommittedOffset.NO_EPOCH);
    }

    @Override
    public void encode(RecordOutput out) {
        encode(out, hasEpochs());
    }

    /** @param omitsRepeatedNames whether a row has empty names if they are those of the row before */
    public void encode(RecordOutput out, boolean omitsRepeatedNames) {
        boolean hasEpochs = hasEpochs();
        out.intValue(offsets.size());
        for (int i = 0; i < offsets.size(); i++) {
            CommittedOffset row = offsets.get(i);
            boolean isNamed = !omitsRepeatedNames || i == 0 || !row.hasNamesOf(offsets.get(i - 1));
            out.string(isNamed ? row.group() : "").string(isNamed ? row.topic() : "");
            out.intValue(row.queueId()).longValue(row.offset());
            if (hasEpochs) {
                out.intValue(row.leaderEpoch());
            }
        }
    }

    public static OffsetsCommitted decode(RecordInput in, boolean hasEpochs) {
        int count = in.count(ROW_BYTES_MIN);
        List<CommittedOffset> rows = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String group = in.string();
            String topic = in.string();
            if (i > 0 && topic.isEmpty()) {
                group = rows.get(i - 1).group();
                topic = rows.get(i - 1).topic();
            }
            rows.add(new CommittedOffset(
                    group, topic, in.intValue(), in.longValue(), hasEpochs ? in.intValue() : CommittedOffset.NO_EPOCH));
        }
        return new OffsetsCommitted(rows);
    }
}
