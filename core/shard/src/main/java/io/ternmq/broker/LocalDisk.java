package io.ternmq.broker;

import io.ternmq.log.CommitLog;

/**
 * Commits to the local disk only.
 *
 * @param forced whether a commit waits for fsync; otherwise data reaches only the page cache and survives a process
 *     crash but not a power failure
 */
record LocalDisk(boolean forced) implements Replication {
    @Override
    public boolean commit(CommitLog log) {
        if (!log.tryWrite()) {
            return false;
        }
        if (forced) {
            log.forceRecords();
        }
        return true;
    }

    @Override
    public void confirm(CommitLog log) {
        log.confirm();
    }

    @Override
    public void answered(CommitLog log) {
        if (forced) {
            log.noteForced();
        }
    }
}
