package io.ternmq.cluster.control;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.membership.RescuedNodes;
import io.ternmq.cluster.replica.BatchParts;
import io.ternmq.cluster.replica.CompactBatch;
import io.ternmq.cluster.replica.EventQueue.Applied;
import io.ternmq.cluster.storage.AppliedIndexFile;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.CommitLog;
import io.ternmq.log.DivergentEntryException;
import io.ternmq.log.storage.DiskDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Forced (unclean) recovery after the permanent loss of a quorum: prepares a stopped node's directory so that it can
 * bootstrap a new cluster. Unapplied Raft entries are appended to the shard's log. Not thread-safe.
 */
public final class ClusterRescue {
    private ClusterRescue() {}

    /**
     * Returns whether the node has a replica of the shard.
     *
     * @param directory the cluster directory, next to the shard's log
     */
    public static boolean hasShard(Path directory) throws IOException {
        NodeMembership nodeMembership = NodeMembership.read(directory);
        return nodeMembership == null || nodeMembership.hasReplica();
    }

    /** Returns the stored replication factor, as in {@link ClusterLayout}. */
    public static int replicas(Path directory) throws IOException {
        NodeMembership nodeMembership = NodeMembership.read(directory);
        return nodeMembership == null
                ? ClusterLayout.EVERY_NODE
                : nodeMembership.layout().replicas();
    }

    /**
     * Appends the batches that exist only in the Raft log to the shard's log. Some may never have been acknowledged.
     *
     * @param directory the cluster directory, next to the shard's log
     * @return the number of batches appended
     * @throws IOException if the directory does not belong to a cluster node, or the disk is full
     */
    public static int complete(Path directory, CommitLog log) throws IOException {
        if (NodeMembership.read(directory) == null) {
            throw new IOException(directory + ": not a cluster node (expected: a directory written by a cluster node)");
        }
        long knownIndex =
                new AppliedIndexFile(DiskDirectory.open(directory)).read().index();
        int count = 0;
        var parts = new BatchParts();
        for (LogEntryProto entry : new RaftStorageFiles(directory).entriesAfter(knownIndex)) {
            byte[] part = entry.getStateMachineLogEntry().getLogData().toByteArray();
            Applied batch = parts.join(entry.getTerm(), entry.getIndex(), part);
            long endBefore = log.end().position();
            if (batch != null) {
                ByteBuffer entries = new CompactBatch().expand(batch.frame());
                if (entries.getLong() == batch.term()) {
                    append(entries, log);
                }
            }
            count += log.end().position() > endBefore ? 1 : 0;
        }
        log.fsync();
        return count;
    }

    private static void append(ByteBuffer entries, CommitLog log) throws IOException {
        try {
            if (!log.appendReplicated(entries)) {
                throw new IOException(
                        log.storageName() + ": full (expected: free space for the unapplied Raft entries)");
            }
        } catch (DivergentEntryException e) {
            throw new IOException("the unapplied Raft entries do not continue the log: " + e.getMessage(), e);
        }
    }

    /**
     * Moves the cluster directory aside, so that the log can bootstrap a new cluster.
     *
     * @return the directory's new path
     */
    public static Path leave(Path directory) throws IOException {
        Path aside = directory.resolveSibling(directory.getFileName() + RescuedNodes.LOST_SUFFIX);
        for (int i = 2; Files.exists(aside); i++) {
            aside = directory.resolveSibling(directory.getFileName() + RescuedNodes.LOST_SUFFIX + "-" + i);
        }
        return Files.move(directory, aside);
    }
}
