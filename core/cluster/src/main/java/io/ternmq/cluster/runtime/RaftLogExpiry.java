package io.ternmq.cluster.runtime;

import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.CommitLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the age of the messages in the Raft log, so that erased ones leave it too. Ratis deletes only closed segments,
 * and closes one only when it is full or the term changes. So the leader pads the log once a message has been there for
 * one period, and each replica purges the segments that have been closed for another. Replica thread only.
 */
final class RaftLogExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogExpiry.class);
    private static final int PERIODS_PER_ERASURE_TIME = 4;
    private static final int CHECKS_PER_PERIOD = 4;

    private final LocalReplica local;
    private final RaftStorageFiles files;
    private final EpochClock clock;
    private long checkedMs;

    RaftLogExpiry(LocalReplica local, EpochClock clock) {
        this.local = local;
        this.files = new RaftStorageFiles(local.settings().directory());
        this.clock = clock;
    }

    void check() {
        CommitLog log = local.replica().log();
        long nowMs = clock.time();
        long periodMs = log == null ? Long.MAX_VALUE : log.retention().erasureMs() / PERIODS_PER_ERASURE_TIME;
        if (Math.abs(nowMs - checkedMs) < periodMs / CHECKS_PER_PERIOD) {
            return;
        }
        checkedMs = nowMs;
        if (local.replica().unpaddedAgeMs() >= periodMs && local.disk().hasFreeSpace()) {
            local.replica().pad(RatisSettings.SEGMENT_BYTES_MAX);
        }
        try {
            local.ratis().purge(files.lastIndexClosedBefore(nowMs - periodMs));
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            LOG.debug("The Raft log is purged later", e); // Ratis is restarting, or has just deleted a segment
        }
    }
}
