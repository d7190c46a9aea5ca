package io.ternmq.log.key;

import io.ternmq.log.index.CorruptIndexException;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges adjacent runs (sorted files of the key index), to limit the number of files that a lookup searches. Not
 * thread-safe.
 */
final class KeyMerger {
    /** The number of index files (runs) that one merge combines. All of them have the same level. */
    static final int FAN_IN = 8;

    static final int LEVEL_MAX = 3;
    private static final String UNFINISHED_NAME = "keys-merged.tmp";
    private static final int PAGE_ENTRY_COUNT = 1365; // gives a read buffer of 32 KiB per input file

    private final LogDirectory directory;
    private final int bufferEntryCount;

    /** @param bufferEntryCount maximum number of entries in a level 0 run */
    KeyMerger(LogDirectory directory, int bufferEntryCount) {
        this.directory = directory;
        this.bufferEntryCount = bufferEntryCount;
    }

    /** Returns the oldest mergeable runs of one level before {@code endPosition}, or an empty list. */
    static List<KeyRun> choose(List<KeyRun> runs, long endPosition) {
        for (int from = 0; from + FAN_IN <= runs.size(); from++) {
            List<KeyRun> chosen = runs.subList(from, from + FAN_IN);
            int level = chosen.get(0).span().level();
            boolean fits = level < LEVEL_MAX && chosen.stream().allMatch(run -> run.isMergeable(level, endPosition));
            if (fits) {
                return List.copyOf(chosen);
            }
        }
        return List.of();
    }

    /** Begins a merge that drops the entries of deleted records. */
    Merge begin(List<KeyRun> runs, PositionRanges deleted) throws IOException {
        return new Merge(runs, deleted);
    }

    /** A merge in progress. It is written in steps, because a large one takes seconds. */
    final class Merge implements KeyMerge {
        private final List<KeyRun> runs;
        private final PositionRanges deleted;
        private final Source[] sources;
        private final KeyRunWriter writer;

        private Merge(List<KeyRun> runs, PositionRanges deleted) throws IOException {
            this.runs = runs;
            this.deleted = deleted;
            sources = new Source[runs.size()];
            for (int i = 0; i < sources.length; i++) {
                sources[i] = new Source(runs.get(i));
            }
            writer = new KeyRunWriter(directory, UNFINISHED_NAME);
        }

        @Override
        public List<KeyRun> runs() {
            return runs;
        }

        /**
         * Copies the next entries.
         *
         * @return the merged run after the last step, otherwise null
         * @throws CorruptIndexException if a run is corrupt
         */
        @Override
        public @Nullable KeyRun step() throws IOException {
            if (copyStep()) {
                return null;
            }
            KeyRunSpan first = runs.get(0).span();
            return writer.finish(
                    levelOf(writer.count()),
                    first.firstPosition(),
                    runs.get(runs.size() - 1).span().lastPosition(),
                    first.positionBefore());
        }

        /** Copies one step's worth of entries. Returns false once all sources are exhausted. */
        private boolean copyStep() throws IOException {
            for (int i = 0; i < KeyIndex.MERGE_STEP_KEYS; i++) {
                Source next = smallest(sources);
                if (next == null) {
                    return false;
                }
                next.copyTo(writer, deleted);
            }
            return true;
        }

        @Override
        public void close() throws IOException {
            writer.close();
        }
    }

    /** Returns the level of a merged run. It reflects the size, which is small if most entries were dropped. */
    private int levelOf(long count) {
        int level = 0;
        while (level < LEVEL_MAX && count >= ((long) bufferEntryCount << (3 * level)) * FAN_IN / 2) {
            level++;
        }
        return level;
    }

    /**
     * Returns the source whose next entry has the smallest hash prefix, or null if all sources are exhausted. On a
     * tie, the oldest source wins.
     */
    private static @Nullable Source smallest(Source[] sources) {
        Source smallest = sources[0];
        for (Source source : sources) {
            if (source.prefix < smallest.prefix) {
                smallest = source;
            }
        }
        return smallest.prefix == KeyRunLayout.PREFIX_END ? null : smallest;
    }

    private static final class Source {
        private final KeyRun run;
        private final KeyRunCursor cursor;
        private long left;
        /** The hash prefix of the next entry; {@code PREFIX_END} after the last one. */
        private long prefix = KeyRunLayout.PREFIX_END;

        Source(KeyRun run) throws IOException {
            this.run = run;
            cursor = run.cursor(PAGE_ENTRY_COUNT);
            left = run.span().count();
            if (left > 0) {
                cursor.moveTo(0);
                prefix = KeyRunLayout.prefix(cursor.hash());
            }
        }

        void copyTo(KeyRunWriter writer, PositionRanges deleted) throws IOException {
            if (!deleted.contains(cursor.position())) {
                writer.append(cursor.hash(), cursor.position(), cursor.timeMs());
            }
            left--;
            if (left > 0) {
                cursor.moveToNext();
                prefix = KeyRunLayout.prefix(cursor.hash());
                return;
            }
            prefix = KeyRunLayout.PREFIX_END;
            run.checkCrc(cursor.crcOfPages());
        }
    }
}
