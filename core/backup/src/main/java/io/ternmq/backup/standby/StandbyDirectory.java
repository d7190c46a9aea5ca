package io.ternmq.backup.standby;

import io.ternmq.backup.BackupHistory;
import io.ternmq.backup.CorruptFileException;
import io.ternmq.backup.Fence;
import io.ternmq.backup.Restore;
import io.ternmq.backup.SiteState;
import io.ternmq.log.DataFormat;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a standby. Each change of its layout is first recorded as a {@link Phase}, and is repeated
 * after a crash. Not thread-safe.
 *
 * <pre>
 *   standby.properties     the state; no server or embedded queue opens the directory while it exists
 *   standby/copy-ID/       the logs, laid out like a data directory; a second one during a seed
 *   diverged-HISTORY/      the logs of a history that a failover has left; only an operator deletes them
 *   diverged-HISTORY.ID/   the same for a copy that was ahead of its source within one history
 *   promoted               exists from a promotion until the site becomes a standby again
 *   fence-pending          a fence that has not reached the first site or its store yet
 * </pre>
 */
public final class StandbyDirectory {
    static final String PROMOTED = "promoted";
    static final String PENDING_FENCE = "fence-pending";

    private static final String WORK = "standby";
    private static final String DIVERGED = "diverged-";
    private static final String CLUSTER = "cluster";

    enum Phase {
        /** The logs of a replaced site are moving into a copy. */
        ADOPTING,
        FOLLOWING,
        /** The copy has the first site's whole log, and is becoming a site. */
        SWITCHING,
        /** The copy is becoming a site with a new history. */
        FAILING_OVER,
        /** The promoted logs are moving to where a server expects them. */
        MOVING
    }

    private final Path data;
    private final Properties state = new Properties();

    StandbyDirectory(Path data) throws IOException {
        this.data = data;
        if (exists()) {
            state.load(new StringReader(Files.readString(data.resolve(DataFormat.FOLLOWING))));
            if (!state.containsKey("id")
                    || Stream.of(Phase.values()).noneMatch(phase -> phase.name().equals(state.get("phase")))) {
                throw new CorruptFileException(data.resolve(DataFormat.FOLLOWING) + " is corrupt");
            }
        }
    }

    /** Returns the directory that only a standby and its commands use. */
    public static Path work(Path data) {
        return data.resolve(WORK);
    }

    /** Returns where the logs are now, laid out like a data directory. Changes nothing. */
    public static Path logs(Path data) throws IOException {
        var directory = new StandbyDirectory(data);
        return directory.exists() ? directory.copy() : data;
    }

    /** Returns the directories of the shards that a replaced site has kept of a history; none if it has not. */
    public static List<Path> diverged(Path data, String history) {
        Path kept = data.resolve(DIVERGED + history);
        return IntStream.iterate(0, number -> Files.exists(Restore.logDirectory(kept, number)), number -> number + 1)
                .mapToObj(number -> Restore.shardDirectory(kept, number))
                .toList();
    }

    /** Returns the files whose names match, sorted. */
    public static List<Path> list(Path directory, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    Path data() {
        return data;
    }

    boolean exists() {
        return Files.exists(data.resolve(DataFormat.FOLLOWING));
    }

    /** Makes the directory a standby's, with the logs that it has. */
    void create() throws IOException {
        DataFormat.raise(data, FeatureLevel.OLDEST_SERVED);
        state.setProperty("id", SiteState.newId());
        state.setProperty("copy", String.valueOf(newCopy().getFileName()));
        enter(Phase.ADOPTING);
    }

    String id() {
        return state.getProperty("id");
    }

    Phase phase() {
        return Phase.valueOf(state.getProperty("phase"));
    }

    void enter(Phase phase) throws IOException {
        save("phase", phase.name());
    }

    private void save(String key, String value) throws IOException {
        var changed = new Properties();
        changed.putAll(state);
        changed.setProperty(key, value);
        var text = new StringWriter();
        changed.store(text, null);
        AtomicFile.replace(data.resolve(DataFormat.FOLLOWING), text.toString());
        state.setProperty(key, value);
    }

    /** Returns the directory of the current copy, which need not exist. */
    Path copy() {
        return work(data).resolve(state.getProperty("copy"));
    }

    boolean hasCopy() {
        return Files.exists(Restore.logDirectory(copy(), 0));
    }

    Path newCopy() {
        return work(data).resolve("copy-" + SiteState.newId());
    }

    void switchTo(Path copy) throws IOException {
        AtomicFile.fsyncDirectory(work(data));
        save("copy", String.valueOf(copy.getFileName()));
    }

    /** Deletes what an interrupted seed has left. */
    void deleteOtherCopies() throws IOException {
        for (Path other : list(work(data), "copy-.*")) {
            if (!other.equals(copy())) {
                Restore.deleteTree(other);
            }
        }
    }

    /**
     * Returns the same claim for the same site, so that a repeated promotion recognizes its own fence.
     *
     * @param superseded the fence by which the site has replaced the copy's; null if it is the copy's
     */
    Fence claim(String site, BackupHistory history, @Nullable Fence superseded) throws IOException {
        if (!state.getProperty("claim", "").startsWith(site + " " + history.name() + " ")) {
            int taken = superseded == null ? 0 : BackupHistory.timelineOf(superseded.successorHistory());
            BackupHistory next = history.onTimeline(Math.max(history.timeline(), taken) + 1);
            state.setProperty("restore-id", next.restoreId());
            save("claim", new Fence(site, history.name(), SiteState.newId(), next.name()).text());
        }
        return claim();
    }

    Fence claim() throws IOException {
        return Fence.parse(state.getProperty("claim", ""));
    }

    /** Returns the id of the site that the last promotion would have begun; empty for none. */
    String claimedSuccessor() {
        try {
            return claim().successor();
        } catch (IOException none) {
            return "";
        }
    }

    String claimedRestoreId() {
        return state.getProperty("restore-id");
    }

    /** Takes over a replaced site's logs. A cluster's own files go, because the fenced logs have everything. */
    void adoptLogs() throws IOException {
        Files.deleteIfExists(data.resolve(PROMOTED));
        Files.deleteIfExists(data.resolve(PENDING_FENCE));
        Restore.deleteTree(data.resolve(CLUSTER));
        moveLogs(data, OwnerOnly.createDirectories(copy()));
        for (int number = 1; Files.exists(Restore.shardDirectory(copy(), number)); number++) {
            Restore.deleteTree(Restore.shardDirectory(copy(), number).resolve(CLUSTER));
        }
    }

    boolean hasDiverged(String history) {
        return Files.exists(data.resolve(DIVERGED + history));
    }

    /** Moves the closed copy out of the standby's reach, and returns its new place. */
    Path keepDiverged(String history, boolean leavesHistory) throws IOException {
        Path kept = data.resolve(
                DIVERGED + history + (leavesHistory && !hasDiverged(history) ? "" : "." + SiteState.newId()));
        move(copy(), kept);
        return kept;
    }

    /** Ends a promotion. */
    void release() throws IOException {
        moveLogs(copy(), data);
        AtomicFile.replace(data.resolve(PROMOTED), "");
        Files.delete(data.resolve(DataFormat.FOLLOWING));
        AtomicFile.fsyncDirectory(data);
        Restore.deleteTree(copy());
    }

    private static void moveLogs(Path from, Path to) throws IOException {
        for (String name : List.of(Restore.SHARDS, Restore.SHARD)) {
            if (Files.exists(from.resolve(name))) {
                move(from.resolve(name), to.resolve(name));
            }
        }
    }

    private static void move(Path from, Path to) throws IOException {
        AtomicFile.changeName(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
        AtomicFile.fsyncDirectory(to.toAbsolutePath().resolveSibling(""));
        AtomicFile.fsyncDirectory(from.toAbsolutePath().resolveSibling(""));
    }
}
