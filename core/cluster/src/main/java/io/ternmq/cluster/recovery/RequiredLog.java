package io.ternmq.cluster.recovery;

import io.ternmq.cluster.replica.LogDamage;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.CommitLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What a node's Raft state claims about its commit log. Raft elects a node by that state alone, so a node whose log
 * falls short of the claim must neither vote nor lead.
 *
 * @param logId the log's id; 0 if unknown
 * @param position the log reaches at least this position, in bytes
 * @param indexMin the lowest applied index from which the Raft log can continue
 */
public record RequiredLog(long logId, long position, long indexMin) {
    private static final long ANY_LOG = 0;

    /** For a log of any id. */
    public static RequiredLog upTo(long index, long position) {
        return new RequiredLog(ANY_LOG, position, index);
    }

    /**
     * Reads the Raft log as well as the applied index. That index alone proves too little, since it may be missing, or
     * as old as the commit log. Ratis must not be running.
     */
    public static RequiredLog read(RaftStorageFiles raft, AppliedIndex applied) throws IOException {
        var scan = new RaftLogScan(applied);
        raft.forEach(scan);
        return scan.result();
    }

    boolean accepts(long id) {
        return logId == ANY_LOG || logId == id;
    }

    /** Describes how the log falls short, apart from {@link LogDamage}; null if it does not. */
    public @Nullable String mismatch(CommitLog log, AppliedIndex applied) {
        if (log.end().position() < position) {
            return "it ends at position " + log.end().position() + ", but Raft has applied up to " + position;
        }
        if (log.end().position() > 0 && !accepts(log.logId())) {
            return "its id is " + Long.toHexString(log.logId()) + ", but the Raft log belongs to "
                    + Long.toHexString(logId);
        }
        return applied.index() >= indexMin
                ? null
                : "its applied index is " + applied.index() + ", but the Raft log begins after " + indexMin;
    }
}
