package io.ternmq.log.maintenance;

import io.ternmq.log.fault.LogListener;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Deletes retired segments and truncates the preallocated tail of full ones, on the maintenance thread. A failure only
 * wastes disk space; it is reported and retried.
 */
public final class SegmentDeletion implements Maintenance.Task {
    private static final long RETRY_MS = 10_000;

    private final SegmentFiles files;
    private final LogListener listener;
    private long truncatedEnd;
    private long retryMs = Long.MIN_VALUE;
    private @Nullable Segment lastReported;

    public SegmentDeletion(SegmentFiles files, LogListener listener) {
        this.files = files;
        this.listener = listener;
    }

    @Override
    public boolean work(long nowMs) {
        if (nowMs < retryMs) {
            return false;
        }
        boolean worked = false;
        for (Segment segment : files.all()) {
            if (segment.sealed() && segment.begin() >= truncatedEnd) {
                worked |= truncate(segment, nowMs);
            }
        }
        Segment retired = files.firstRetired();
        return retired == null ? worked : delete(retired, nowMs);
    }

    private boolean truncate(Segment segment, long nowMs) {
        try {
            segment.truncatePreallocated();
        } catch (IOException e) {
            return failed(segment, e, nowMs);
        }
        truncatedEnd = segment.end();
        return true;
    }

    private boolean delete(Segment retired, long nowMs) {
        String name = Segment.name(retired.begin());
        try {
            retired.close();
            files.directory().delete(name);
        } catch (IOException e) {
            return failed(retired, e, nowMs);
        }
        files.deleted(retired);
        listener.onSegmentDeleted(name);
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // compares identity
    private boolean failed(Segment segment, IOException cause, long nowMs) {
        retryMs = nowMs + RETRY_MS;
        if (lastReported != segment) {
            lastReported = segment;
            listener.onSegmentDeletionFailed(Segment.name(segment.begin()), cause);
        }
        return false;
    }
}
