package io.ternmq.log.key;

import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges runs of batch keys, without the deleted batches. It counts what is left first, because the layout depends on
 * that. The last batch always stays, since no run is empty.
 */
final class BatchKeyMerge implements KeyMerge {
    static final int FAN_IN_MAX = 32;
    /** A run with this many keys has level 1 and is never merged again. */
    private static final int FINAL_KEY_COUNT = 2_000_000;
    /** A merge of small runs leaves out the oldest ones unless it multiplies their size by this factor. */
    private static final int GROWTH_MIN = 4;

    private static final int PAGE_BYTES = 8192;

    private static final int DROPPED = -1;

    private final LogDirectory directory;
    private final List<KeyRun> runs;
    private final PositionRanges deleted;
    private final BatchRunReader[] readers;

    /** For each run, the numbers that its batches get. */
    private final int[][] numbers;

    private final long[] heads;
    private @Nullable BatchRunWriter writer;
    private int count;
    private int batchCount;
    private int countedRuns;
    private int copiedTables;
    private int copiedRows;

    BatchKeyMerge(LogDirectory directory, List<KeyRun> runs, PositionRanges deleted) {
        this.directory = directory;
        this.runs = runs;
        this.deleted = deleted;
        readers = runs.stream().map(run -> run.batchReader(PAGE_BYTES)).toArray(BatchRunReader[]::new);
        numbers = new int[runs.size()][];
        heads = new long[runs.size()];
    }

    /** Waits until one merge can make a final run, unless too many small runs accumulate first. */
    static List<KeyRun> choose(List<KeyRun> runs, long endPosition) {
        int from = 0;
        long count = 0;
        for (int to = 1; to <= runs.size(); to++) {
            KeyRun run = runs.get(to - 1);
            count += run.span().count();
            if (!run.isMergeable(0, endPosition)) {
                from = to;
                count = 0;
            } else if (count >= FINAL_KEY_COUNT) {
                return List.copyOf(runs.subList(from, to));
            } else if (to - from == FAN_IN_MAX) {
                return withoutLargeRuns(runs.subList(from, to), count);
            }
        }
        return List.of();
    }

    private static List<KeyRun> withoutLargeRuns(List<KeyRun> runs, long count) {
        int from = 0;
        long left = count;
        while (runs.size() - from > KeyMerger.FAN_IN && runs.get(from).span().count() * GROWTH_MIN > left) {
            left -= runs.get(from).span().count();
            from++;
        }
        return List.copyOf(runs.subList(from, runs.size()));
    }

    @Override
    public List<KeyRun> runs() {
        return runs;
    }

    @Override
    public @Nullable KeyRun step() throws IOException {
        BatchRunWriter out = writer;
        if (out == null) {
            countNext();
            return null;
        }
        if (copiedTables < readers.length) {
            copyRows(out);
            return null;
        }
        for (int i = 0; i < KeyIndex.MERGE_STEP_KEYS; i++) {
            int source = smallest();
            if (heads[source] == BatchRunReader.END) {
                KeyRunSpan first = runs.get(0).span();
                return out.finish(
                        count >= FINAL_KEY_COUNT ? 1 : 0,
                        first.firstPosition(),
                        runs.get(runs.size() - 1).span().lastPosition(),
                        first.positionBefore());
            }
            out.appendEntry(heads[source]);
            heads[source] = next(source, readers[source]);
        }
        return null;
    }

    private void countNext() throws IOException {
        KeyRun run = runs.get(countedRuns);
        BatchRunReader reader = run.batchReader(PAGE_BYTES);
        run.checkCrc(reader.crc());
        int[] assigned = new int[run.span().batchCount()];
        int firstNumber = batchCount;
        for (int i = 0; i < assigned.length; i++) {
            boolean isLast = countedRuns == runs.size() - 1 && i == assigned.length - 1;
            assigned[i] = isLast || !deleted.contains(reader.position(i)) ? batchCount++ : DROPPED;
        }
        numbers[countedRuns] = assigned;
        if (batchCount - firstNumber == assigned.length) {
            count += (int) run.span().count();
        } else {
            while (next(countedRuns, reader) != BatchRunReader.END) {
                count++;
            }
        }
        if (++countedRuns == runs.size()) {
            writer = new BatchRunWriter(directory, "merged.tmp", BatchRunLayout.of(count, batchCount));
        }
    }

    /** Returns a run's next entry that is kept, with its batch's new number, or {@link BatchRunReader#END}. */
    private long next(int source, BatchRunReader reader) throws IOException {
        for (long key = reader.next(); key != BatchRunReader.END; key = reader.next()) {
            int number = numbers[source][BatchRunLayout.batch(key)];
            if (number != DROPPED) {
                return BatchRunLayout.sortKey((int) BatchRunLayout.hash(key), number);
            }
        }
        return BatchRunReader.END;
    }

    private void copyRows(BatchRunWriter out) throws IOException {
        KeyRun run = runs.get(copiedTables);
        BatchRunReader reader = readers[copiedTables];
        if (copiedRows == 0) {
            heads[copiedTables] = next(copiedTables, reader);
        }
        int end = Math.min(run.span().batchCount(), copiedRows + KeyIndex.MERGE_STEP_KEYS);
        for (; copiedRows < end; copiedRows++) {
            if (numbers[copiedTables][copiedRows] != DROPPED) {
                out.appendBatch(reader.position(copiedRows), reader.timeMs(copiedRows));
            }
        }
        if (end == run.span().batchCount()) {
            copiedTables++;
            copiedRows = 0;
        }
    }

    private int smallest() {
        int smallest = 0;
        for (int i = 1; i < heads.length; i++) {
            if (heads[i] < heads[smallest]) {
                smallest = i;
            }
        }
        return smallest;
    }

    @Override
    public void close() throws IOException {
        if (writer != null) {
            writer.close();
        }
    }
}
