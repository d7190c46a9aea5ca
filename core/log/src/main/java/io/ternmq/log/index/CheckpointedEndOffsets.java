package io.ternmq.log.index;

import io.ternmq.log.storage.SliceInput;
import java.util.HashMap;
import java.util.Map;

/**
 * The queues' end offsets from the checkpoint, kept while the index is rebuilt from the retained log, so that a queue
 * with no retained message continues at its old offset. Shard thread only, during recovery.
 */
final class CheckpointedEndOffsets {
    private final Map<Integer, Group> groups = new HashMap<>();

    /**
     * The end offsets of one group of queues, as of the log position {@code stamp}. The end offset of an unused queue
     * number is 0.
     */
    private static final class Group {
        private final long[] ends = new long[RowGroup.ROW_COUNT];
        private final long stamp;

        Group(long stamp) {
            this.stamp = stamp;
        }
    }

    void read(SliceInput in, long stamp) throws CorruptIndexException {
        Group group = new Group(stamp);
        int groupNo = in.readInt();
        RowSlices.readEnds(in, group.ends);
        groups.put(groupNo, group);
    }

    /** The queue was deleted by the record at {@code position}. */
    void drop(int queueNo, long position) {
        Group group = groups.get(queueNo >>> RowGroup.ROW_COUNT_SHIFT);
        if (group != null && position >= group.stamp) {
            group.ends[queueNo & RowGroup.ROW_MASK] = 0;
        }
    }

    void clear() {
        groups.clear();
    }

    /** Calls the consumer with the number and previous end offset of each non-empty queue. */
    void forEach(EndConsumer consumer) {
        groups.forEach((groupNo, group) -> {
            for (int row = 0; row < RowGroup.ROW_COUNT; row++) {
                if (group.ends[row] > 0) {
                    consumer.accept((groupNo << RowGroup.ROW_COUNT_SHIFT) + row, group.ends[row]);
                }
            }
        });
    }

    @FunctionalInterface
    interface EndConsumer {
        void accept(int queueNo, long end);
    }
}
