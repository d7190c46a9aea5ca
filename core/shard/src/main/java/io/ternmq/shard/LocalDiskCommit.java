package io.ternmq.shard;

import io.ternmq.log.CommitLog;

/**
 * Commits to the local disk only.
 *
 * @param fsync whether a commit waits for fsync; otherwise data reaches only the page cache and survives a process
 *     crash but not a power failure
 */
record LocalDiskCommit(boolean fsync) implements Replication {
    @Override
    public boolean commit(CommitLog log) {
        if (!log.tryWrite()) {
            return false;
        }
        if (fsync) {
            log.fsyncRecords();
        }
        return true;
    }

    @Override
    public void confirm(CommitLog log) {
        log.confirmLeadership();
    }

    @Override
    public void afterResponses(CommitLog log) {
        if (fsync) {
            log.recordFlushedPosition();
        }
    }
}
