package io.ternmq.cluster.control;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.membership.RescuedNodes;
import io.ternmq.cluster.recovery.RequiredLog;
import io.ternmq.cluster.replica.BatchParts;
import io.ternmq.cluster.replica.BatchRange;
import io.ternmq.cluster.replica.CompactBatch;
import io.ternmq.cluster.replica.EventQueue.Applied;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexFile;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.cluster.storage.ShardFiles;
import io.ternmq.log.CommitLog;
import io.ternmq.log.fault.DivergentEntryException;
import io.ternmq.log.storage.DiskDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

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
     * The effect of {@link #complete}.
     *
     * @param batches the number of batches that exist only in the Raft log
     * @param endPosition the end of the shard's log with those batches
     */
    public record Pending(int batches, long endPosition) {}

    /**
     * Changes nothing, because the pending batches may be uncommitted and the node may yet return to its cluster.
     *
     * @param directory the cluster directory, next to the shard's log
     * @throws IOException if the directory does not belong to a cluster node, or the log lacks applied entries
     */
    public static Pending inspect(Path directory, CommitLog log) throws IOException {
        if (NodeMembership.read(directory) == null) {
            throw new IOException(directory + ": not a cluster node (expected: a directory written by a cluster node)");
        }
        long position = log.end().position();
        long required = RequiredLog.read(new RaftStorageFiles(directory), applied(directory))
                .position();
        if (position < required) {
            throw new IOException("the log next to " + directory + " is incomplete: it ends at position " + position
                    + ", but Raft has applied up to " + required + ". Use another node's log. To accept the loss,"
                    + " append " + RescuedNodes.LOST_SUFFIX + " to the name of that directory");
        }
        int count = 0;
        for (Applied batch : unapplied(directory)) {
            BatchRange range = BatchRange.of(batch.frame());
            if (range.beginPosition() <= position && position < range.endPosition()) {
                position = range.endPosition();
                count++;
            }
        }
        return new Pending(count, position);
    }

    /**
     * Appends the batches that exist only in the Raft log to the shard's log. Some may never have been acknowledged.
     * Safe to repeat.
     *
     * @param directory the cluster directory, next to the shard's log
     * @throws IOException if the disk is full
     */
    public static void complete(Path directory, CommitLog log) throws IOException {
        for (Applied batch : unapplied(directory)) {
            ByteBuffer entries = CompactBatch.expand(batch.frame());
            long unusedTerm = entries.getLong();
            append(entries, log);
        }
        log.fsync();
    }

    private static AppliedIndex applied(Path directory) throws IOException {
        return new AppliedIndexFile(DiskDirectory.open(directory)).read();
    }

    private static List<Applied> unapplied(Path directory) throws IOException {
        List<Applied> batches = new ArrayList<>();
        var parts = new BatchParts();
        for (LogEntryProto entry :
                new RaftStorageFiles(directory).entriesAfter(applied(directory).index())) {
            byte[] part = entry.getStateMachineLogEntry().getLogData().toByteArray();
            Applied batch = parts.join(entry.getTerm(), entry.getIndex(), part);
            if (batch != null && BatchRange.hasEntries(batch.term(), batch.frame())) {
                batches.add(batch);
            }
        }
        return batches;
    }

    private static void append(ByteBuffer entries, CommitLog log) throws IOException {
        try {
            if (!log.appendReplicated(entries)) {
                throw new IOException(log.storageName() + ": full; free some space for the unapplied Raft entries");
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
        return ShardFiles.moveAside(directory, RescuedNodes.LOST_SUFFIX);
    }

    /** Replaces the data directory of a shard by an empty one, and keeps the old one beside it. Safe to repeat. */
    public static void startAfresh(Path shard) throws IOException {
        try (Stream<Path> files = Files.list(shard)) {
            if (files.findAny().isEmpty()) {
                return;
            }
        }
        var _ = ShardFiles.moveAside(shard, RescuedNodes.LOST_SUFFIX);
        Files.createDirectory(shard);
    }

    /** Returns where the last {@link #leave} has moved the directory; null if the directory exists or never did. */
    public static @Nullable Path left(Path directory) {
        return Files.exists(directory) ? null : ShardFiles.lastAside(directory, RescuedNodes.LOST_SUFFIX);
    }
}
