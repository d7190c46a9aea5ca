package io.ternmq.log;

import io.ternmq.log.index.KeyIndex;
import io.ternmq.log.index.LogBounds;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;

/**
 * The queue index and the key index. Both are derived from the log, and are rebuilt during recovery if their files are
 * unusable.
 */
final class Indexes implements AutoCloseable {
    private final LogDirectory directory;
    private final LogBounds bounds;
    private final KeyIndex keys;
    private QueueIndex queues;

    Indexes(LogDirectory directory, LogBounds bounds, int keyRunEntries) throws IOException {
        this.directory = directory;
        this.bounds = bounds;
        this.queues = QueueIndex.open(directory, bounds);
        this.keys = KeyIndex.open(directory, bounds, keyRunEntries);
    }

    QueueIndex queues() {
        return queues;
    }

    KeyIndex keys() {
        return keys;
    }

    /** Discards both indexes and creates empty ones. */
    void createEmpty() throws IOException {
        queues.close();
        queues = QueueIndex.createEmpty(directory, bounds);
        keys.clear();
    }

    /** Called when replay has finished. */
    void recovered() throws IOException {
        queues.recovered();
    }

    /** Makes all index changes made before the call durable. Maintenance thread only. */
    void fsyncFiles() throws IOException {
        keys.writeRuns();
        queues.fsyncFiles();
    }

    @Override
    public void close() {
        queues.close();
        keys.close();
    }
}
