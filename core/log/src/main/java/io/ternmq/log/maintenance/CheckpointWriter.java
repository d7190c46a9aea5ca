package io.ternmq.log.maintenance;

import io.ternmq.log.append.Indexes;
import io.ternmq.log.checkpoint.CheckpointOutput;
import io.ternmq.log.checkpoint.CheckpointProducer;
import io.ternmq.log.checkpoint.CheckpointSlice;
import io.ternmq.log.checkpoint.CheckpointSummary;
import io.ternmq.log.checkpoint.CheckpointTask;
import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.fault.LogListener;
import io.ternmq.log.segment.LogFlusher;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the checkpoint in progress to its file, on the maintenance thread. A failure loses only this checkpoint;
 * older ones are kept.
 */
public final class CheckpointWriter implements Maintenance.Task {
    private final CheckpointProducer producer;
    private final Checkpoints checkpoints;
    private final Indexes indexes;
    private final LogFlusher flusher;
    private final BooleanSupplier isBackupRunning;
    private final LogListener listener;
    private @Nullable CheckpointTask task;
    private @Nullable CheckpointOutput output;

    public CheckpointWriter(
            CheckpointProducer producer,
            Checkpoints checkpoints,
            Indexes indexes,
            LogFlusher flusher,
            BooleanSupplier isBackupRunning,
            LogListener listener) {
        this.producer = producer;
        this.checkpoints = checkpoints;
        this.indexes = indexes;
        this.flusher = flusher;
        this.isBackupRunning = isBackupRunning;
        this.listener = listener;
    }

    @Override
    public boolean work(long nowMs) {
        CheckpointTask current = producer.task();
        if (current == null || !current.isOpen()) {
            return false;
        }
        try {
            return write(current);
        } catch (IOException e) {
            abandon(current, e);
            return true;
        }
    }

    private boolean write(CheckpointTask current) throws IOException {
        CheckpointOutput out = outputOf(current);
        boolean worked = false;
        for (CheckpointSlice slice = current.poll(); slice != null; slice = current.poll()) {
            out.writeSlice(slice);
            worked = true;
        }
        if (current.isDrained()) {
            finish(current, out);
            return true;
        }
        return worked;
    }

    private CheckpointOutput outputOf(CheckpointTask current) throws IOException {
        CheckpointOutput existing = output;
        if (task == current && existing != null) {
            return existing;
        }
        CheckpointOutput created = checkpoints.create();
        task = current;
        output = created;
        created.writeHeader(flusher.logId(), current.replay(), current.startPosition(), current.format());
        return created;
    }

    /**
     * Fsyncs the log, then the index files, then the checkpoint. This order makes all data that the checkpoint refers
     * to durable before the checkpoint becomes durable.
     */
    private void finish(CheckpointTask current, CheckpointOutput out) throws IOException {
        flusher.fsync();
        flusher.fsyncPositionFile();
        indexes.fsyncFiles();
        out.writeEnd(current.endPosition());
        output = null;
        out.close();
        if (current.endPosition() == checkpoints.newestPosition() && isBackupRunning.getAsBoolean()) {
            // The backup may have the file of this name open, and Windows then cannot replace it. It has the same
            // state.
            checkpoints.discard();
            current.end(false);
            return;
        }
        CheckpointSummary summary = checkpoints.commit(current.endPosition());
        current.end(true);
        listener.onCheckpointCompleted(summary.position(), summary.bytes());
    }

    private void abandon(CheckpointTask current, IOException cause) {
        CheckpointOutput unfinished = output;
        output = null;
        current.end(false);
        try {
            if (unfinished != null) {
                unfinished.close();
            }
            checkpoints.discard();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        listener.onCheckpointFailed(cause);
    }

    /** Closes and deletes an unfinished checkpoint file. */
    public void close() throws IOException {
        CheckpointOutput unfinished = output;
        output = null;
        if (unfinished != null) {
            unfinished.close();
            checkpoints.discard();
        }
    }
}
