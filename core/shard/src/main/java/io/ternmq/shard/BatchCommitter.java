package io.ternmq.shard;

import io.ternmq.log.CommitLog;

/**
 * Makes a batch durable; the shard's only commit path. No change is visible and no response is sent until the commit
 * returns. Shard thread only.
 *
 * @param fsync whether a commit waits for fsync; otherwise the local copy reaches only the page cache and survives a
 *     process crash but not a power failure
 */
record BatchCommitter(boolean fsync) {
    /**
     * Commits everything appended to the log since the last commit.
     *
     * @return false if the disk is full: the data is retained, no other command may execute, and the call must be
     *     retried
     * @throws RuntimeException if it is unknown whether the data will survive a restart. The shard then stops, and the
     *     batch's commands end as {@link io.ternmq.shard.command.Command#onUnknown unknown}
     */
    boolean commit(CommitLog log) {
        if (!log.tryWrite()) {
            return false;
        }
        if (fsync) {
            log.fsyncRecords();
        }
        return true;
    }

    /**
     * Blocks until it is safe to respond to requests that wrote nothing.
     *
     * @throws RuntimeException if this shard may no longer be the leader; the shard then stops
     */
    void confirm(CommitLog log) {
        log.confirmLeadership();
    }

    /** Called after the responses of a commit were sent, to run deferred work. */
    void afterResponses(CommitLog log) {
        if (fsync) {
            log.recordFlushedPosition();
        }
    }
}
