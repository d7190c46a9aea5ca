package io.ternmq.cluster.storage;

import io.ternmq.log.CommitLog;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the last applied Raft index, and periodically persists the last flushed index. The Raft log may be purged up
 * to the persisted index. Confined to the replica thread, except for the getters and for {@link #committed} and
 * {@link #onLeadership}, which the log's writer calls.
 */
public final class AppliedIndexTracker {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedIndexTracker.class);

    private static final long INTERVAL_MS = 1_000;
    /**
     * A flush of the log is requested after this many bytes, because a larger flush would delay the Raft log's fsyncs.
     */
    private static final long UNFLUSHED_BYTES_MAX = 4L * 1024 * 1024;

    /** The index is persisted early after this many bytes, which take space in both logs until then. */
    private static final long UNPERSISTED_BYTES_MAX = 2 * UNFLUSHED_BYTES_MAX;

    private final AppliedIndexFile file;
    private volatile AppliedIndex written;
    private volatile AppliedIndex flushed;
    private AppliedIndex candidate;
    private long nextMs;
    private long flushRequestedPosition;
    private long leadPosition;
    private boolean isFailing;

    public AppliedIndexTracker(AppliedIndexFile file) throws IOException {
        this.file = file;
        this.flushed = file.read();
        this.written = flushed;
        this.candidate = flushed;
    }

    /** Returns the persisted index, which survives a restart. Thread-safe. */
    public AppliedIndex flushed() {
        return flushed;
    }

    /** Returns the last index that is written, or about to be written, to the log. Thread-safe. */
    public AppliedIndex written() {
        return written;
    }

    /** Called when this node becomes the leader, with the log position from which it will write. */
    public void onLeadership(long position) {
        leadPosition = position;
    }

    /**
     * Records that a batch of the local leader was committed. The shard writes the batch to its log as soon as this
     * returns.
     */
    public void committed(long term, long index, int bytes) {
        leadPosition += bytes;
        written = new AppliedIndex(term, index, leadPosition);
    }

    /** Records that a batch from the leader was written. */
    public void followed(long term, long index, long position) {
        written = new AppliedIndex(term, index, position);
    }

    /**
     * Requests a flush of the log when one is due. Once the flush has completed, a later call persists the flushed Raft
     * index. On a full disk that is retried. Until then the Raft log keeps growing, and a start replays more entries.
     */
    public void persistOrRetry(long nowMs, CommitLog log) {
        try {
            persistIfDue(nowMs, log);
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn("Failed to persist the applied index, retrying", e);
            }
            isFailing = true;
        }
    }

    private void persistIfDue(long nowMs, CommitLog log) throws IOException {
        if (candidate.index() > flushed.index() && log.durablePosition() >= candidate.position()) {
            persist(candidate);
        }
        if (Math.abs(written.position() - flushRequestedPosition) >= UNFLUSHED_BYTES_MAX) {
            flushRequestedPosition = written.position();
            if (written.position() - flushed.position() >= UNPERSISTED_BYTES_MAX) {
                nextMs = nowMs;
            }
            log.fsyncInBackground();
        }
        if (nowMs >= nextMs || nowMs < nextMs - INTERVAL_MS) {
            nextMs = nowMs + INTERVAL_MS;
            if (written.index() > flushed.index() && candidate.index() <= flushed.index()) {
                candidate = written;
                log.fsyncInBackground();
            }
        }
    }

    /** Like {@link #persist}, but also goes back to a lower index. Raft must not be running in that case. */
    public void reset(AppliedIndex appliedIndex) throws IOException {
        boolean isLower = appliedIndex.index() < flushed.index();
        persist(appliedIndex);
        if (isLower) {
            written = appliedIndex;
        }
    }

    /** Persists the given Raft index. The log must already be flushed up to that index. */
    public void persist(AppliedIndex appliedIndex) throws IOException {
        file.write(appliedIndex);
        flushed = appliedIndex;
        candidate = appliedIndex;
        if (written.index() < appliedIndex.index()) {
            written = appliedIndex;
        }
    }
}
