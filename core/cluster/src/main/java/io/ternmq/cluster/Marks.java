package io.ternmq.cluster;

import io.ternmq.log.CommitLog;
import java.io.IOException;

/**
 * Tracks the last applied Raft index and periodically persists the last flushed one, up to which the Raft log may be
 * purged. Confined to the replica thread, except for the getters and for {@link #committed} and {@link #lead}, which
 * the log's writer calls.
 */
final class Marks {
    private static final long INTERVAL_MS = 1_000;

    private final MarkFile file;
    private volatile Mark written;
    private volatile Mark noted;
    private Mark candidate;
    private long nextMs;
    private long leadPosition;

    Marks(MarkFile file) throws IOException {
        this.file = file;
        this.noted = file.read();
        this.written = noted;
        this.candidate = noted;
    }

    /** Returns the persisted index, which survives a restart. Thread-safe. */
    Mark noted() {
        return noted;
    }

    /** Returns the last index that is written, or about to be written, to the log. Thread-safe. */
    Mark written() {
        return written;
    }

    /** The local shard writes the log from this position on. */
    void lead(long position) {
        leadPosition = position;
    }

    /** The shard writes the batch as soon as this returns. */
    void committed(long term, long index, int bytes) {
        leadPosition += bytes;
        written = new Mark(term, index, leadPosition);
    }

    /** Records that a batch from the leader was written. */
    void followed(long term, long index, long position) {
        written = new Mark(term, index, position);
    }

    /** Persists the index that has been flushed since the last call. */
    void work(long nowMs, CommitLog log) throws IOException {
        if (candidate.index() > noted.index() && log.durablePosition() >= candidate.position()) {
            note(candidate);
        }
        if (nowMs >= nextMs || nowMs < nextMs - INTERVAL_MS) {
            nextMs = nowMs + INTERVAL_MS;
            if (written.index() > noted.index() && candidate.index() <= noted.index()) {
                candidate = written;
                log.forceInBackground();
            }
        }
    }

    /** Persists an index up to which the log is flushed. */
    void note(Mark mark) throws IOException {
        file.write(mark);
        noted = mark;
        candidate = mark;
        if (written.index() < mark.index()) {
            written = mark;
        }
    }
}
