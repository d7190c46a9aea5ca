package io.ternmq.shard.state;

import io.ternmq.shard.record.HalfDecided;
import io.ternmq.shard.record.HalfDecided.Fate;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of one state bucket's recent transaction outcomes, used to recognise a repeated commit or rollback.
 * Shard thread only.
 */
final class RecentTransactionOutcomes {
    /**
     * The number of outcomes kept per state bucket. All buckets together keep 65,536 outcomes, at 9 bytes each.
     */
    static final int COUNT_MAX = 1_024;

    private static final int ROW_BYTES = Long.BYTES + Integer.BYTES;
    private static final int INITIAL_COUNT = 16;
    private static final Fate[] NONE = new Fate[0];

    private long[] ids = new long[0];
    private Fate[] fates = NONE;
    private int count;
    /** The next write index once the buffer is full. */
    private int next;

    /** Returns the outcome, or null if the transaction is pending or was evicted. */
    @Nullable
    Fate get(long id) {
        for (int i = 0; i < count; i++) {
            if (ids[i] == id) {
                return fates[i];
            }
        }
        return null;
    }

    void add(HalfDecided decided) {
        if (count == ids.length && count < COUNT_MAX) {
            int capacity = Math.max(INITIAL_COUNT, 2 * count);
            ids = Arrays.copyOf(ids, capacity);
            fates = Arrays.copyOf(fates, capacity);
        }
        int at = count < COUNT_MAX ? count++ : next;
        ids[at] = decided.id();
        fates[at] = decided.fate();
        next = (at + 1) % COUNT_MAX;
    }

    /** Writes the outcomes, oldest first. */
    void write(RecordOutput out) {
        out.intValue(count);
        int oldest = count < COUNT_MAX ? 0 : next;
        for (int i = 0; i < count; i++) {
            int at = (oldest + i) % COUNT_MAX;
            new HalfDecided(ids[at], fates[at]).encode(out);
        }
    }

    void restore(RecordInput in) {
        int stored = in.count(ROW_BYTES);
        for (int i = 0; i < stored; i++) {
            add(HalfDecided.decode(in));
        }
    }
}
