package io.ternmq.backup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The newest backup of each history in a store. Reads manifests only when their list has changed. Not thread-safe. */
public final class NewestBackups {
    private final BackupStore store;

    private List<String> files = List.of();
    private Map<String, BackupManifest> newest = Map.of();

    /**
     * @param timeMs the log time of the metadata shard
     * @param position where that shard's log ends
     */
    public record Summary(String id, long timeMs, long position) {}

    public NewestBackups(BackupStore store) {
        this.store = store;
    }

    /** Returns the backups by the name of their history; none for a missing directory. */
    Map<String, BackupManifest> manifests() throws IOException {
        try {
            List<String> found = BackupManifest.ids(store);
            if (!found.equals(files)) {
                newest = BackupManifest.newestByHistory(store);
                files = found;
            }
            return newest;
        } catch (NoSuchFileException noDirectory) {
            return Map.of();
        }
    }

    /** Returns the backups by the name of their history; none for a missing directory. */
    public Map<String, Summary> summaries() throws IOException {
        Map<String, Summary> all = new TreeMap<>();
        manifests()
                .forEach((history, backup) -> all.put(
                        history,
                        new Summary(
                                backup.id(),
                                backup.shards().get(0).timeMs(),
                                backup.cuts().get(0).position())));
        return all;
    }
}
