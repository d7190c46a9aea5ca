package io.ternmq.shard;

import io.ternmq.shard.record.ControlRecord;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the current command's appends in order, so that state changes and wake-ups happen only after the command has
 * finished. Reused for each command. Shard thread only.
 */
final class StagedChanges {
    private static final int INITIAL_COUNT = 16;
    /** Arrays that grew beyond this size are shrunk after the command. */
    private static final int KEPT_COUNT_MAX = 4_096;

    private @Nullable ControlRecord[] records = new ControlRecord[INITIAL_COUNT];
    /** The log position of a control record, or the queue offset of a message. */
    private long[] locations = new long[INITIAL_COUNT];

    private int[] queueNos = new int[INITIAL_COUNT];
    private int[] tagHashes = new int[INITIAL_COUNT];
    /** The number of messages in each change. Consecutive messages with the same queue and tag form one change. */
    private int[] messageCounts = new int[INITIAL_COUNT];

    private int count;

    interface Target {
        void recordAppended(ControlRecord record, long position);

        void messagesAppended(int queueNo, int tagHash, long firstOffset, int count);
    }

    void add(ControlRecord record, long position) {
        growIfFull();
        records[count] = record;
        locations[count++] = position;
    }

    void add(int queueNo, int tagHash, long offset) {
        int last = count - 1;
        if (last >= 0 && records[last] == null && queueNos[last] == queueNo && tagHashes[last] == tagHash) {
            messageCounts[last]++;
            return;
        }
        growIfFull();
        messageCounts[count] = 1;
        records[count] = null;
        locations[count] = offset;
        queueNos[count] = queueNo;
        tagHashes[count++] = tagHash;
    }

    void drainTo(Target target) {
        for (int i = 0; i < count; i++) {
            ControlRecord record = records[i];
            if (record == null) {
                target.messagesAppended(queueNos[i], tagHashes[i], locations[i], messageCounts[i]);
            } else {
                target.recordAppended(record, locations[i]);
            }
        }
        clear();
    }

    void clear() {
        if (count > KEPT_COUNT_MAX) {
            resize(INITIAL_COUNT);
        }
        Arrays.fill(records, 0, Math.min(count, records.length), null);
        count = 0;
    }

    private void growIfFull() {
        if (count == locations.length) {
            resize(2 * count);
        }
    }

    private void resize(int capacity) {
        records = Arrays.copyOf(records, capacity);
        locations = Arrays.copyOf(locations, capacity);
        queueNos = Arrays.copyOf(queueNos, capacity);
        tagHashes = Arrays.copyOf(tagHashes, capacity);
        messageCounts = Arrays.copyOf(messageCounts, capacity);
    }
}
