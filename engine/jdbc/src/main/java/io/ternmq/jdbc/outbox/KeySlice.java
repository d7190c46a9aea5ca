package io.ternmq.jdbc.outbox;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Ascending keys of {@code tern_waiting}. The keys of a backlog are mostly consecutive, and MySQL handles a range much
 * faster than a list.
 *
 * @param seqs at least one
 * @param isRange whether the keys are consecutive
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeySlice(long[] seqs, boolean isRange) {

    /** A shorter range saves little. */
    static final int RANGE_KEYS_MIN = 200;

    /** Sorts distinct keys, and splits them into ranges and the lists between those. */
    static List<KeySlice> split(long[] keys) {
        long[] sorted = keys.clone();
        Arrays.sort(sorted);
        List<KeySlice> slices = new ArrayList<>();
        int rest = 0;
        for (int first = 0, last = 0; last < sorted.length; last++) {
            if (last + 1 < sorted.length && sorted[last + 1] == sorted[last] + 1) {
                continue;
            }
            if (last - first >= RANGE_KEYS_MIN) {
                slices.add(new KeySlice(Arrays.copyOfRange(sorted, rest, first), false));
                slices.add(new KeySlice(Arrays.copyOfRange(sorted, first, last + 1), true));
                rest = last + 1;
            }
            first = last + 1;
        }
        slices.add(new KeySlice(Arrays.copyOfRange(sorted, rest, sorted.length), false));
        slices.removeIf(slice -> slice.seqs.length == 0);
        return slices;
    }

    long first() {
        return seqs[0];
    }

    long last() {
        return seqs[seqs.length - 1];
    }

    /** Returns the SQL that follows a column to select these keys. */
    String predicate() {
        return isRange
                ? "BETWEEN " + first() + " AND " + last()
                : "IN " + Arrays.toString(seqs).replace('[', '(').replace(']', ')');
    }
}
