package io.ternmq.log.checkpoint;

import io.ternmq.log.entry.ChainLink;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A checkpoint in progress: the writer thread enqueues slices, and the maintenance thread writes them to the file. */
public final class CheckpointTask {
    /** Once so many slices and so many bytes wait to be written, no more are produced. This limits memory use. */
    private static final int SLICES_MAX = 8;

    private static final long BYTES_MAX = 512 * 1024;

    private enum Outcome {
        OPEN,
        KEPT,
        FAILED
    }

    private final BlockingQueue<CheckpointSlice> slices = new LinkedBlockingQueue<>();
    private final AtomicLong bytes = new AtomicLong();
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
        return slices.size() < SLICES_MAX || bytes.get() < BYTES_MAX;
    }

    void put(CheckpointSlice slice) {
        bytes.addAndGet(slice.bytes().length());
        slices.add(slice);
    }

    public @Nullable CheckpointSlice poll() {
        CheckpointSlice slice = slices.poll();
        if (slice != null) {
            bytes.addAndGet(-slice.bytes().length());
        }
        return slice;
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
