package io.ternmq.log.checkpoint;

import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.FileNames;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.SliceInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The checkpoint files in the shard's directory. The newest two are retained. Thread-safe. */
public final class Checkpoints {
    public static final int RETAINED_COUNT = 2;

    private static final String PREFIX = "checkpoint-";
    private static final String TEMPORARY = "checkpoint.tmp";
    private static final int NAME_DIGITS = 20;

    private final LogDirectory directory;
    private final ArchivedCheckpoints archive;
    /** Verified checkpoints, newest first. */
    private List<CheckpointSummary> retained = List.of();

    /** Receives what {@link CheckpointedState#restoreSlice} does. */
    public interface StateSink {
        void restoreSlice(int slice, SliceInput in, long stamp);
    }

    public Checkpoints(LogDirectory directory) {
        this.directory = directory;
        this.archive = new ArchivedCheckpoints(directory);
    }

    public static String name(long position) {
        return PREFIX + FileNames.padded(position, NAME_DIGITS);
    }

    public synchronized List<CheckpointSummary> retained() {
        return retained;
    }

    /** Returns the log position covered by the newest checkpoint, or 0 if there is none. */
    public synchronized long newestPosition() {
        return retained.isEmpty() ? 0 : retained.get(0).position();
    }

    /** Returns where the log started when the oldest retained checkpoint began, or 0 if there is none. */
    public synchronized long oldestStartPosition() {
        return retained.isEmpty() ? 0 : retained.get(retained.size() - 1).startPosition();
    }

    /** Returns the replay start position of the newest checkpoint, or 0 if there is none. */
    public synchronized long newestReplayPosition() {
        return retained.isEmpty() ? 0 : retained.get(0).replay().position();
    }

    /**
     * Returns the earliest position that a replay needs if the newest checkpoint is lost. Returns 0 if there are fewer
     * than two checkpoints.
     */
    public synchronized long replayablePosition() {
        return retained.size() < RETAINED_COUNT
                ? 0
                : Math.min(
                        retained.get(0).replay().position(),
                        retained.get(1).replay().position());
    }

    /**
     * Verifies all checkpoint files and retains the newest valid ones.
     *
     * @return the number of invalid checkpoints
     */
    public int verifyAll() throws IOException {
        directory.delete(TEMPORARY);
        // A killed process may have left its last rename in the page cache, and files are deleted on its strength.
        directory.fsync();
        archive.load(directory.list());
        List<CheckpointSummary> valid = new ArrayList<>();
        int invalidCount = 0;
        for (String name : directory.list()) {
            if (name.startsWith(PREFIX)) {
                CheckpointSummary summary = verify(name);
                if (summary == null) {
                    invalidCount++;
                } else {
                    valid.add(summary);
                }
            }
        }
        valid.sort(Comparator.comparingLong(CheckpointSummary::position).reversed());
        synchronized (this) {
            retained = List.copyOf(valid.subList(0, Math.min(RETAINED_COUNT, valid.size())));
        }
        return invalidCount;
    }

    /** Returns the newest valid checkpoint file, or null. Safe while another process uses the log. */
    public @Nullable CheckpointSummary findNewest() throws IOException {
        return directory.list().stream()
                .filter(name -> name.startsWith(PREFIX))
                .sorted(Comparator.reverseOrder())
                .flatMap(name -> Stream.ofNullable(verify(name)))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the index files are described by {@link #ofKeptIndexes}, and not by the newest checkpoint. */
    public boolean hasKeptIndexes() throws IOException {
        return KeptIndexes.existIn(directory);
    }

    /** Returns null if that checkpoint is corrupt. See {@link KeptIndexes}. */
    public @Nullable CheckpointSummary ofKeptIndexes() {
        return verify(KeptIndexes.CHECKPOINT);
    }

    /** See {@link ArchivedCheckpoints#keepStateOf}. */
    public PositionRanges keepStateOf(long timeMs, long periodMs, PositionRanges gone) {
        return archive.keepStateOf(timeMs, periodMs, gone, retained());
    }

    /** Returns the position of the oldest known checkpoint that does not need a range, or {@link Long#MAX_VALUE}. */
    public long firstWithout(long begin, long end) {
        return archive.firstWithout(begin, end, retained());
    }

    /** Returns the oldest valid archived checkpoint for which the log is whole, or null. */
    public @Nullable CheckpointSummary oldestArchived(long logId, PositionRanges gone) {
        for (String name : archive.names(gone)) {
            CheckpointSummary summary = verify(name);
            if (summary != null && summary.logId() == logId) {
                return summary;
            }
        }
        return null;
    }

    /** Returns null if the checkpoint is corrupt or unreadable. */
    private @Nullable CheckpointSummary verify(String name) {
        try {
            return read(name, (owner, number, stamp, in) -> {});
        } catch (IOException e) {
            return null;
        }
    }

    public @Nullable CheckpointSummary read(String name, CheckpointInput.SliceSink sink) throws IOException {
        try (CheckpointInput input = new CheckpointInput(name, directory.open(name, OpenMode.READ))) {
            return input.read(sink);
        }
    }

    /** Restores the state of a verified checkpoint, without the indexes. */
    public void restoreState(String name, StateSink state) throws IOException {
        read(name, (owner, number, stamp, in) -> {
            if (owner == CheckpointLayout.OWNER_STATE) {
                state.restoreSlice(number, in, stamp);
            }
        });
    }

    public CheckpointOutput create() throws IOException {
        return new CheckpointOutput(directory.open(TEMPORARY, OpenMode.CREATE));
    }

    public void discard() throws IOException {
        directory.delete(TEMPORARY);
    }

    /**
     * Renames the fsynced temporary file to its final name, verifies it by reading it back, and deletes obsolete
     * checkpoints.
     */
    public CheckpointSummary commit(long position) throws IOException {
        String name = name(position);
        directory.rename(TEMPORARY, name);
        directory.fsync();
        CheckpointSummary summary = read(name, (owner, number, stamp, in) -> {});
        if (summary == null) {
            throw new IOException(name + " failed verification after it was written");
        }
        List<CheckpointSummary> updated = new ArrayList<>();
        updated.add(summary);
        List<CheckpointSummary> before = retained();
        // Recovery must never fall back to the copied checkpoint, whose blocks are those of other files.
        boolean replacesCopied = hasKeptIndexes();
        for (CheckpointSummary older : before) {
            if (!older.name().equals(name) && updated.size() < RETAINED_COUNT && !replacesCopied) {
                updated.add(older);
            }
        }
        synchronized (this) {
            retained = List.copyOf(updated);
        }
        for (CheckpointSummary older : before) {
            if (!older.name().equals(name) && !updated.contains(older)) {
                archive.offer(older);
            }
        }
        deleteOthers(updated);
        if (replacesCopied) {
            directory.fsync();
            directory.delete(KeptIndexes.CHECKPOINT);
            directory.fsync();
        }
        return summary;
    }

    private void deleteOthers(List<CheckpointSummary> updated) throws IOException {
        for (String name : directory.list()) {
            if (name.startsWith(PREFIX)
                    && updated.stream().noneMatch(known -> known.name().equals(name))) {
                directory.delete(name);
            }
        }
    }
}
