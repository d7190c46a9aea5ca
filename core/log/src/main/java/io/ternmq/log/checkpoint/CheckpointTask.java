package io.ternmq.log.checkpoint;

import io.ternmq.log.entry.ChainLink;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** A checkpoint in progress: the writer thread enqueues slices, and the maintenance thread writes them to the file. */
public final class CheckpointTask {
    /** The maximum number of checkpoint slices waiting to be written. This limits memory use. */
    private static final int SLICES_MAX = 8;

    private enum Outcome {
        OPEN,
        KEPT,
        FAILED
    }

    private final BlockingQueue<CheckpointSlice> slices = new ArrayBlockingQueue<>(SLICES_MAX);
    private final ChainLink replay;
    private final long startPosition;
    private final int format;
    private volatile long endPosition = -1;
    private volatile Outcome outcome = Outcome.OPEN;

    CheckpointTask(ChainLink replay, long startPosition, int format) {
        this.format = format;
        this.replay = replay;
        this.startPosition = startPosition;
    }

    public ChainLink replay() {
        return replay;
    }

    public long startPosition() {
        return startPosition;
    }

    public int format() {
        return format;
    }

    boolean hasCapacity() {
        return slices.remainingCapacity() > 0;
    }

    void put(CheckpointSlice slice) {
        slices.add(slice);
    }

    public @Nullable CheckpointSlice poll() {
        return slices.poll();
    }

    /** Marks that the last slice has been enqueued. */
    void complete(long position) {
        endPosition = position;
    }

    /**
     * Returns the position at which the log ended when the last slice was produced, or -1 while more slices are to
     * come.
     */
    public long endPosition() {
        return endPosition;
    }

    public boolean isDrained() {
        return endPosition >= 0 && slices.isEmpty();
    }

    public void end(boolean success) {
        outcome = success ? Outcome.KEPT : Outcome.FAILED;
        slices.clear();
    }

    public boolean isOpen() {
        return outcome == Outcome.OPEN;
    }

    boolean succeeded() {
        return outcome == Outcome.KEPT;
    }
}
