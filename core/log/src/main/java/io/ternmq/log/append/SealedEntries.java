package io.ternmq.log.append;

import org.jspecify.annotations.Nullable;

/** Passes sealed entries to the committer, if the log is replicated, before they are written. Writer thread only. */
public final class SealedEntries {
    private @Nullable EntryCommitter committer;
    /** Entries before this position are committed, though not necessarily written. */
    private long committedPosition;

    public void setCommitter(EntryCommitter newCommitter, long position) {
        committer = newCommitter;
        committedPosition = position;
    }

    public void confirmLeadership() {
        if (committer != null) {
            committer.confirmLeadership();
        }
    }

    /**
     * Commits the closed entries not yet committed. Committed entries may still be in the buffer if the disk is full.
     */
    public void commit(EntryBuilder entries) {
        if (committer == null) {
            return;
        }
        long begin = entries.beginPosition();
        long end = begin + entries.closedBytes();
        if (end > committedPosition) {
            committer.commit(entries.range((int) (Math.max(committedPosition, begin) - begin), (int) (end - begin)));
            committedPosition = end;
        }
    }
}
