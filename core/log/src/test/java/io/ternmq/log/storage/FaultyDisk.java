package io.ternmq.log.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk with seeded faults: a power loss drops or tears data and directory entries that were not fsynced,
 * writes and fsyncs fail on request, and its capacity is limited. It enforces {@link WindowsRules}.
 * Thread-safe, because a log uses it from background threads: every operation holds the disk's monitor.
 */
public final class FaultyDisk {
    private sealed interface NameChange {
        record Put(String path, FaultyFile file) implements NameChange {}

        record Removed(String path) implements NameChange {}

        record Renamed(String from, String to) implements NameChange {}
    }

    private final Random random;
    private final NavigableMap<String, FaultyFile> names = new TreeMap<>();
    private NavigableMap<String, FaultyFile> storedNames = new TreeMap<>();
    private final List<NameChange> unforcedChanges = new ArrayList<>();
    private final Set<String> locks = new HashSet<>();
    private final WindowsRules windowsRules = new WindowsRules();
    private long capacityBytes = Long.MAX_VALUE / 2;
    private int writesUntilFailure = -1;
    private int forcesUntilFailure = -1;
    private int failingDeletes;
    private boolean keepsDeletedRoom;
    private long keptBytes;
    private int generation;

    /** @param seed determines every random choice */
    public FaultyDisk(long seed) {
        this.random = new Random(seed);
    }

    /** Returns the root directory as a new process sees it; invalid after the next crash or kill. */
    public synchronized LogDirectory root() {
        return new FaultyDirectory(this, "", generation);
    }

    /** Kills the process. Its writes stay in the page cache. */
    public synchronized void kill() {
        generation++;
        locks.clear();
        windowsRules.endProcess();
        writesUntilFailure = -1;
        forcesUntilFailure = -1;
        failingDeletes = 0;
    }

    /** Simulates a power loss. */
    public synchronized void crash() {
        kill();
        NavigableMap<String, FaultyFile> survived = new TreeMap<>(storedNames);
        int count = random.nextInt(unforcedChanges.size() + 1);
        unforcedChanges.subList(0, count).forEach(change -> apply(change, survived));
        names.clear();
        names.putAll(survived);
        storedNames = survived;
        unforcedChanges.clear();
        names.values().forEach(file -> file.crash(random));
    }

    /** Sets the total size of the disk. */
    public synchronized void capacity(long bytes) {
        capacityBytes = bytes;
    }

    /** Stops reclaiming the space of deleted files, like a file system that does so lazily. */
    public synchronized void keepDeletedSpace() {
        keepsDeletedRoom = true;
    }

    /** Returns the total size of all files. */
    public synchronized long usedBytes() {
        return keptBytes + names.values().stream().mapToLong(FaultyFile::size).sum();
    }

    /** After {@code count} more writes, the next one is partial and fails. */
    public synchronized void failWriteAfter(int count) {
        writesUntilFailure = count;
    }

    /** After {@code count} more fsyncs, the next one fails and marks some unwritten pages clean. */
    public synchronized void failForceAfter(int count) {
        forcesUntilFailure = count;
    }

    /** Returns whether a failure from {@link #failWriteAfter} or {@link #failForceAfter} is still pending. */
    public synchronized boolean hasPendingFailure() {
        return writesUntilFailure >= 0 || forcesUntilFailure >= 0;
    }

    /** Flips a bit, in the page cache and on disk. */
    public synchronized void flipBit(String path, long at, int bit) {
        file(path).flipBit(at, bit);
    }

    /**
     * Makes reads of this range fail, replacing any earlier range; an empty range ends the fault. Rewritten sectors
     * become readable again, as on a disk that remaps them.
     */
    public synchronized void failReads(String path, long from, long to) {
        file(path).unreadable(from, to, Integer.MAX_VALUE);
    }

    /** Makes the next {@code count} reads of this range fail, replacing any earlier range. */
    public synchronized void failReads(String path, long from, long to, int count) {
        file(path).unreadable(from, to, count);
    }

    /** Makes the next {@code count} deletions fail. */
    public synchronized void failDeletes(int count) {
        failingDeletes = count;
    }

    /** Truncates a file without the process noticing. */
    public synchronized void truncate(String path, long size) {
        FaultyFile file = file(path);
        file.truncate(size);
        file.force();
    }

    /** Deletes a file without the process noticing. */
    public synchronized void lose(String path) {
        names.remove(path);
        storedNames.remove(path);
    }

    /** Returns the paths of all files, sorted. */
    public synchronized List<String> paths() {
        return List.copyOf(names.keySet());
    }

    public synchronized long size(String path) {
        return file(path).size();
    }

    private FaultyFile file(String path) {
        FaultyFile file = names.get(path);
        if (file == null) {
            throw new IllegalArgumentException("path: " + path + " (expected: one of " + names.keySet() + ")");
        }
        return file;
    }

    // ---- for FaultyDirectory and FaultyHandle

    synchronized int generation() {
        return generation;
    }

    WindowsRules windowsRules() {
        return windowsRules;
    }

    Random random() {
        return random;
    }

    Map<String, FaultyFile> names() {
        return names;
    }

    @Nullable
    FaultyFile find(String path) {
        return names.get(path);
    }

    FaultyFile create(String path) {
        FaultyFile file = new FaultyFile();
        change(new NameChange.Put(path, file));
        return file;
    }

    void delete(String path) {
        if (names.containsKey(path)) {
            keptBytes += keepsDeletedRoom ? size(path) : 0;
            change(new NameChange.Removed(path));
        }
    }

    void rename(String from, String to) {
        change(new NameChange.Renamed(from, to));
    }

    private void change(NameChange change) {
        apply(change, names);
        unforcedChanges.add(change);
    }

    private static void apply(NameChange change, NavigableMap<String, FaultyFile> to) {
        if (change instanceof NameChange.Put put) {
            to.put(put.path(), put.file());
        } else if (change instanceof NameChange.Removed removed) {
            to.remove(removed.path());
        } else if (change instanceof NameChange.Renamed renamed) {
            FaultyFile file = to.remove(renamed.from());
            if (file != null) {
                to.put(renamed.to(), file);
            }
        }
    }

    /** Makes the entries of all directories durable; they are not tracked separately. */
    void forceNames() {
        storedNames = new TreeMap<>(names);
        unforcedChanges.clear();
    }

    boolean lock(String path) {
        return locks.add(path);
    }

    synchronized void unlock(String path) {
        locks.remove(path);
    }

    synchronized long totalBytes() {
        return capacityBytes;
    }

    synchronized long usableBytes() {
        return Math.max(0, capacityBytes - usedBytes());
    }

    boolean nextWriteFails() {
        return writesUntilFailure >= 0 && writesUntilFailure-- == 0;
    }

    boolean nextForceFails() {
        return forcesUntilFailure >= 0 && forcesUntilFailure-- == 0;
    }

    boolean nextDeleteFails() {
        return failingDeletes > 0 && failingDeletes-- > 0;
    }

    void requireAlive(int ownGeneration) throws IOException {
        if (ownGeneration != generation) {
            throw new IOException("this process is dead");
        }
    }
}
