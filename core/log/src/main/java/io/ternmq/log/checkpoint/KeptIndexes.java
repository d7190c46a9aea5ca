package io.ternmq.log.checkpoint;

import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;

/**
 * Lets a replica keep its indexes when it takes over another replica's checkpoint, as it must after missing a freed
 * range. That checkpoint describes the other replica's index files. The replica's own last checkpoint therefore stays
 * under another name, and recovery takes the indexes from it, and adds only the entries after it. The file goes with
 * the next checkpoint, and so does the copied one.
 */
public final class KeptIndexes {
    /** The replica's own checkpoint. */
    public static final String CHECKPOINT = "kept-indexes";

    /** The directory of the index files. */
    public static final String DIRECTORY = "index";

    private KeptIndexes() {}

    /**
     * Call on a closed log, before its checkpoints are replaced. The log must be a part of the other replica's history.
     */
    public static void keep(LogDirectory directory) throws IOException {
        CheckpointSummary newest = existIn(directory) ? null : new Checkpoints(directory).findNewest();
        if (newest != null) {
            directory.rename(newest.name(), CHECKPOINT);
            directory.fsync();
        }
    }

    static boolean existIn(LogDirectory directory) throws IOException {
        return directory.list().contains(CHECKPOINT);
    }
}
