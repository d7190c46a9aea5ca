package io.ternmq.log.index;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.agrona.CloseHelper;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Maps key hashes to message positions. Hashes may collide, so callers must compare the actual keys.
 *
 * <p>The shard thread appends to a buffer. The maintenance thread sorts full buffers, writes them as immutable files
 * called runs ({@link #writeRuns}), merges runs and deletes old runs. {@link #find} may block on disk I/O, so it must
 * not be called on the shard thread.
 *
 * <p><b>Recovery.</b> Call {@link #open}, then {@link #restoreSlice} with this index's slice of the checkpoint. Then
 * call {@link #append} for each record from the checkpoint's replay position on. Without a checkpoint, or after a
 * {@link CorruptIndexException}, call {@link #clear} and append the whole retained log.
 */
public final class KeyIndex implements AutoCloseable {
    /**
     * Maximum number of buffers. When all are full, the shard thread sorts and writes the oldest buffer instead of
     * waiting for the maintenance thread.
     */
    public static final int BUFFER_COUNT_MAX = 4;

    public static final int RECORD_KEY_COUNT_MAX = 255;

    /** The number of keys that one call of {@link #mergeRuns} copies. */
    public static final int MERGE_STEP_KEYS = 32 * 1024;

    /**
     * After a merge of more keys than this, the input files are deleted one at a time, because deleting large files can
     * stall other writes.
     */
    private static final long DELETED_KEYS_MAX = 256 * 1024;

    private static final long NO_POSITION = -1;

    private final LogBounds bounds;
    private final int bufferEntryCount;
    private final KeySorter sorter;
    private final KeyMerger merger;
    private final Object sorting = new Object();
    private final Object merging = new Object();
    private final Object changing = new Object();
    private final AtomicLong appendedCount = new AtomicLong();

    /** The input files of completed merges, waiting to be deleted. */
    private final Queue<KeyRun> replaced = new ArrayDeque<>();

    private KeyMerger.@Nullable Merge merge;
    private volatile KeyView view = KeyView.EMPTY;
    private final Queue<KeyBuffer> unused = new ConcurrentLinkedQueue<>();
    private @Nullable KeyBuffer active;
    private long lastPosition = NO_POSITION;
    private long knownPosition = NO_POSITION;

    private KeyIndex(LogDirectory directory, LogBounds bounds, int bufferEntryCount) {
        this.bounds = bounds;
        this.bufferEntryCount = bufferEntryCount;
        this.sorter = new KeySorter(directory);
        this.merger = new KeyMerger(directory, bufferEntryCount);
    }

    /**
     * Opens the existing runs.
     *
     * @param directory the index directory
     * @param bufferEntryCount keys per buffer, from {@link #RECORD_KEY_COUNT_MAX} to 65,536; 24 bytes each
     */
    public static KeyIndex open(LogDirectory directory, LogBounds bounds, int bufferEntryCount) throws IOException {
        if (bufferEntryCount < RECORD_KEY_COUNT_MAX || bufferEntryCount > KeyBuffer.ENTRY_COUNT_MAX) {
            throw new IllegalArgumentException("bufferEntryCount: " + bufferEntryCount + " (expected: "
                    + RECORD_KEY_COUNT_MAX + ".." + KeyBuffer.ENTRY_COUNT_MAX + ")");
        }
        KeyIndex index = new KeyIndex(directory, bounds, bufferEntryCount);
        KeyView found = new KeyView(KeyRunFiles.open(directory), List.of());
        index.change(none -> found);
        return index;
    }

    /**
     * Replaces the view and returns the previous one. The shard thread takes this lock once per buffer, and only
     * briefly.
     */
    private KeyView change(UnaryOperator<KeyView> changer) {
        synchronized (changing) {
            KeyView before = view;
            view = changer.apply(before);
            return before;
        }
    }

    /** Deletes all runs. Only during recovery, before anything is appended. */
    public void clear() {
        List<KeyRun> runs = change(current -> KeyView.EMPTY).runs();
        runs.forEach(KeyRun::retire);
        lastPosition = NO_POSITION;
        knownPosition = NO_POSITION;
    }

    /**
     * Restores the checkpoint's slice and deletes the runs that start at or after the replay position. Replay
     * recreates those runs, and they may describe a log tail that did not survive the crash.
     *
     * @param replayPosition where replay starts; not after the position at which {@link #seal} was called for the
     *     checkpoint
     * @throws CorruptIndexException if runs are missing; {@link #clear} and a full replay are then required
     */
    public void restoreSlice(SliceInput in, long replayPosition) throws CorruptIndexException {
        long sealedPosition = in.readLong();
        List<KeyRun> later = view.runs().stream()
                .filter(run -> run.span().firstPosition() >= replayPosition)
                .toList();
        change(current -> current.without(later));
        later.forEach(KeyRun::retire);
        long before = bounds.startPosition() - 1;
        for (KeyRun run : view.runs()) {
            if (run.span().positionBefore() > before) {
                throw new CorruptIndexException("keys: no run ends at "
                        + run.span().positionBefore() + " (expected: a run that ends there) before "
                        + run.span().fileName());
            }
            before = Math.max(before, run.span().lastPosition());
        }
        if (before < sealedPosition) {
            throw new CorruptIndexException(
                    "keys: runs end at " + before + " (expected: " + sealedPosition + ", as the checkpoint says)");
        }
        lastPosition = Math.max(sealedPosition, lastRunPosition());
        knownPosition = lastRunPosition();
    }

    private long lastRunPosition() {
        List<KeyRun> runs = view.runs();
        return runs.isEmpty() ? NO_POSITION : runs.get(runs.size() - 1).span().lastPosition();
    }

    /**
     * Appends all keys of one record, unless a run already has them. Shard thread only, live or during recovery.
     *
     * @param keyHashes the hashes; the first {@code count} are used
     * @param position the record's position; must increase
     * @param timeMs the record's timestamp; must not decrease
     * @throws UncheckedIOException if all buffers are full and none could be written
     */
    public void append(long[] keyHashes, int count, long position, long timeMs) {
        if (count == 0 || position <= knownPosition) {
            return;
        }
        if (position <= lastPosition || count > RECORD_KEY_COUNT_MAX) {
            throw new IndexMismatchException("keys: " + count + " of the record at " + position + " (expected: at most "
                    + RECORD_KEY_COUNT_MAX + ", after " + lastPosition + ")");
        }
        KeyBuffer buffer = active;
        if (buffer == null || !buffer.hasCapacityFor(count)) {
            seal();
            buffer = beginBuffer();
        }
        buffer.append(keyHashes, count, position, timeMs);
        lastPosition = position;
        appendedCount.lazySet(appendedCount.getPlain() + count);
    }

    /**
     * Seals the active buffer, even if it is not full, for the maintenance thread to write. Called on the shard thread
     * before a checkpoint's first slice; the checkpoint may complete once {@link #writeRuns} has returned.
     */
    public void seal() {
        KeyBuffer buffer = active;
        if (buffer != null) {
            buffer.seal();
            active = null;
        }
    }

    private KeyBuffer beginBuffer() {
        while (view.buffers().size() >= BUFFER_COUNT_MAX) {
            try {
                writeOldest();
            } catch (IOException e) {
                throw new UncheckedIOException("keys: no buffer is free and no run could be written", e);
            }
        }
        KeyBuffer free = unused.poll();
        KeyBuffer begun = free == null ? new KeyBuffer(bufferEntryCount) : free;
        begun.begin(lastPosition);
        change(current -> current.withBuffer(begun));
        active = begun;
        return begun;
    }

    /** Returns whether {@link #writeRuns} has work to do. Thread-safe. */
    public boolean hasRunsToWrite() {
        return oldestSealed(view) != null;
    }

    private static @Nullable KeyBuffer oldestSealed(KeyView view) {
        if (view.buffers().isEmpty()) {
            return null;
        }
        KeyBuffer oldest = view.buffers().get(0).buffer();
        return oldest.isSealed() ? oldest : null;
    }

    /** Writes and fsyncs all sealed buffers as runs. Maintenance thread only. */
    public void writeRuns() throws IOException {
        while (hasRunsToWrite()) {
            writeOldest();
        }
    }

    private void writeOldest() throws IOException {
        synchronized (sorting) {
            KeyBuffer oldest = oldestSealed(view);
            if (oldest != null) {
                KeyRun run = sorter.write(oldest);
                change(current -> current.withSorted(run));
                unused.add(oldest);
            }
        }
    }

    /**
     * Does one step of merging adjacent runs into one, if there are enough of them. Maintenance thread only.
     *
     * @param endPosition the position at which the buffer was sealed for the last completed checkpoint; only runs
     *     before this position are merged, so that no merged run crosses it
     * @return whether there was a step to do
     * @throws CorruptIndexException if a run is corrupt; lookups still use that run, but it is never merged again
     */
    public boolean mergeRuns(long endPosition) throws IOException {
        synchronized (merging) {
            if (!replaced.isEmpty()) {
                replaced.remove().retire();
                return true;
            }
            KeyMerger.Merge current = merge;
            if (current == null) {
                List<KeyRun> parts = KeyMerger.choose(view.runs(), endPosition);
                if (parts.isEmpty()) {
                    return false;
                }
                current = merger.begin(parts, bounds.startPosition());
                merge = current;
            }
            step(current);
            return true;
        }
    }

    private void step(KeyMerger.Merge current) throws IOException {
        KeyRun merged;
        try {
            merged = current.step();
        } catch (IOException | RuntimeException e) {
            endMerge();
            throw e;
        }
        if (merged != null) {
            endMerge();
            change(before -> before.withMerged(current.runs(), merged));
            if (merged.span().count() > DELETED_KEYS_MAX) {
                replaced.addAll(current.runs());
            } else {
                current.runs().forEach(KeyRun::retire);
            }
        }
    }

    /** Closes the current merge. If it is unfinished, the next merge overwrites its file. */
    private void endMerge() {
        CloseHelper.quietClose(merge); // errors can be ignored: a finished file is already fsynced
        merge = null;
    }

    /** Returns whether a merge is in progress. Maintenance thread only. */
    public boolean isMerging() {
        synchronized (merging) {
            return merge != null || !replaced.isEmpty();
        }
    }

    /** Returns the number of keys appended since the index was opened. Thread-safe. */
    public long appendedCount() {
        return appendedCount.get();
    }

    /** Deletes runs that end before the log start position. Maintenance thread only. */
    public void deleteOldRuns() {
        synchronized (merging) {
            List<KeyRun> old = view.runs().stream()
                    .filter(run -> run.span().lastPosition() < bounds.startPosition())
                    .toList();
            if (merge != null && !Collections.disjoint(merge.runs(), old)) {
                endMerge();
            }
            if (!old.isEmpty()) {
                // Delete the input files of completed merges first, so that a restart never finds some of those inputs
                // without the merged file.
                retireReplaced();
                change(current -> current.without(old));
                old.forEach(KeyRun::retire);
            }
        }
    }

    private void retireReplaced() {
        replaced.forEach(KeyRun::retire);
        replaced.clear();
    }

    /**
     * Writes this index's slice of a checkpoint. The slice holds the log position that the runs must cover when the
     * checkpoint is restored. Call on the shard thread, right after {@link #seal}.
     */
    public void writeSlice(SliceOutput out) {
        out.writeLong(lastPosition);
    }

    /**
     * Finds committed, retained messages by key hash. Any thread except the shard thread.
     *
     * @param fromTimeMs earliest timestamp, inclusive
     * @param toTimeMs latest timestamp, inclusive
     * @param positionsNewestFirst cleared, then filled with the results
     * @return the number found
     */
    public int find(long keyHash, long fromTimeMs, long toTimeMs, int countMax, LongArrayList positionsNewestFirst)
            throws IOException {
        KeyQuery query = new KeyQuery(
                keyHash, new KeyQuery.KeyTimes(fromTimeMs, toTimeMs), countMax, positionsNewestFirst, bounds);
        while (!tryFind(view, query)) {
            Thread.onSpinWait();
        }
        return positionsNewestFirst.size();
    }

    /** Returns false if the view changed during the search. */
    private static boolean tryFind(KeyView current, KeyQuery query) throws IOException {
        query.restart();
        if (!current.tryAcquireRuns()) {
            return false;
        }
        try {
            for (int i = current.buffers().size() - 1; i >= 0 && !query.isFull(); i--) {
                current.buffers().get(i).buffer().find(query);
            }
            if (!current.validateBuffers()) {
                return false;
            }
            for (int i = current.runs().size() - 1; i >= 0 && !query.isFull(); i--) {
                current.runs().get(i).find(query);
            }
            return true;
        } finally {
            current.releaseRuns();
        }
    }

    /**
     * Finds the newest committed, retained message for each hash in the batch; much cheaper than individual lookups.
     * Any thread except the shard thread.
     */
    public void findNewest(KeyBatch batch) throws IOException {
        while (batch.count() > 0 && !tryFindNewest(view, batch)) {
            Thread.onSpinWait();
        }
    }

    /** Returns false if the view changed during the search. */
    private boolean tryFindNewest(KeyView current, KeyBatch batch) throws IOException {
        batch.restart();
        if (!current.tryAcquireRuns()) {
            return false;
        }
        try {
            for (KeyView.BufferGeneration used : current.buffers()) {
                used.buffer().findNewest(batch, bounds);
            }
            if (!current.validateBuffers()) {
                return false;
            }
            for (int i = current.runs().size() - 1; i >= 0; i--) {
                current.runs().get(i).findNewest(batch, bounds);
            }
            return true;
        } finally {
            current.releaseRuns();
        }
    }

    /** Returns the number of run files. Thread-safe. */
    public int runCount() {
        return view.runs().size();
    }

    /** Closes the index; no other thread may be using it. Buffered keys are discarded, since replay restores them. */
    @Override
    public void close() {
        endMerge();
        retireReplaced();
        KeyView last = change(current -> KeyView.EMPTY);
        last.runs().forEach(KeyRun::release);
        last.buffers().forEach(used -> used.buffer().close());
        unused.forEach(KeyBuffer::close);
        unused.clear();
        active = null;
    }
}
