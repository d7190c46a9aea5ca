package io.ternmq.server.wiring.cluster;

import io.ternmq.backup.BackupHistory;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.control.ClusterRescue;
import io.ternmq.log.DataFormat;
import io.ternmq.log.storage.DirectoryOwner;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.PartitionEpochs;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.ReplicationFactor;
import io.ternmq.shard.catalog.ShardCount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The result of a forced recovery, or of its dry run, on a stopped node's data directory.
 *
 * @param positionBytes the end position of the commit log, which is highest on the most up-to-date node; negative if
 *     the node has no replica of the shard
 * @param completed the number of pending Raft log entries that the recovery applies to the commit log
 * @param backupDirectory where the old cluster's files were moved; null if the node still belongs to that cluster
 * @param replicas the value of {@code cluster.replicas} in the old cluster
 */
public record NodeRescue(
        long positionBytes, int completed, @Nullable Path backupDirectory, int replicas) {
    private static final long NO_REPLICA = -1;
    private static final NodeRescue NOT_STARTED = new NodeRescue(NO_REPLICA, 0, null, ClusterLayout.EVERY_NODE);

    /** Returns whether the node has a replica of the shard. */
    public boolean hasReplica() {
        return positionBytes != NO_REPLICA;
    }

    /** Inspects every shard that has a directory, or that topics use. Changes nothing. */
    public static List<NodeRescue> inspectAll(ShardSettings storage, Path data, EpochClock clock) throws IOException {
        List<NodeRescue> shards = new ArrayList<>(List.of(run(storage, data, false, clock)));
        int count = Math.max(DataDirectory.shards(data).size(), usedShardCount(storage, data, clock));
        for (int number = 1; number < count; number++) {
            Path shard = DataDirectory.ofShard(data, number);
            shards.add(isStarted(shard) ? run(storage, shard, false, clock) : NOT_STARTED);
        }
        return shards;
    }

    /** Returns false if the node stopped before it became a member of the shard. */
    private static boolean isStarted(Path shard) {
        Path cluster = DataDirectory.cluster(shard);
        return ClusterNode.hasMembership(cluster) || ClusterRescue.left(cluster) != null;
    }

    /** Returns the number of shards that topics may use, or 0 if it is not stored on this node. */
    private static int usedShardCount(ShardSettings storage, Path data, EpochClock clock) throws IOException {
        if (!ClusterRescue.hasShard(DataDirectory.cluster(data))) {
            return 0;
        }
        try (ShardLog log =
                ShardLog.open(storage, DiskDirectory.open(DataDirectory.shard(data)), clock, ShardListener.NO_OP)) {
            return ShardCount.of(log.table(), log::setting).latest();
        } finally {
            DirectoryOwner.of(data).takeAll();
        }
    }

    /** Inspects one shard's directory, or detaches it from its cluster. */
    private static NodeRescue run(ShardSettings storage, Path data, boolean detach, EpochClock clock)
            throws IOException {
        DataFormat.checkForRescue(data);
        Path cluster = DataDirectory.cluster(data);
        if (!ClusterRescue.hasShard(cluster)) {
            return new NodeRescue(NO_REPLICA, 0, null, ClusterRescue.replicas(cluster));
        }
        Path left = ClusterRescue.left(cluster);
        if ((left == null && !Files.isDirectory(cluster)) || !Files.isDirectory(DataDirectory.shard(data))) {
            throw new IOException(data + ": not a cluster node (expected: the data directory of a cluster node)");
        }
        try (ShardLog log =
                ShardLog.open(storage, DiskDirectory.open(DataDirectory.shard(data)), clock, ShardListener.NO_OP)) {
            if (left != null) {
                long position = log.log().end().position();
                if (detach) {
                    beginNextTimeline(log);
                }
                return new NodeRescue(position, 0, left, ClusterRescue.replicas(left));
            }
            ClusterRescue.Pending pending = ClusterRescue.inspect(cluster, log.log());
            int replicas = ClusterRescue.replicas(cluster);
            if (!detach) {
                return new NodeRescue(pending.endPosition(), pending.batches(), null, replicas);
            }
            ClusterRescue.complete(cluster, log.log());
            long position = log.log().end().position();
            Path lost = ClusterRescue.leave(cluster);
            beginNextTimeline(log);
            return new NodeRescue(position, pending.batches(), lost, replicas);
        } finally {
            DirectoryOwner.of(data).takeAll();
        }
    }

    /** Call only after leaving: with this record, the log must never return to the old cluster. Safe to repeat. */
    private static void beginNextTimeline(ShardLog log) {
        if (log.log().readOnlyReason() == null) {
            BackupHistory.beginNextTimeline(log);
            PartitionEpochs.markTruncated(log, false);
        }
    }

    /**
     * Detaches all shards of a node from their cluster. Until all are detached, a marker file keeps the node from
     * starting with its shards in two clusters. Safe to repeat.
     */
    public static List<NodeRescue> detachAll(ShardSettings storage, Path data, EpochClock clock) throws IOException {
        requireUsedShards(storage, data, clock);
        LogDirectory root = DiskDirectory.open(data);
        root.open(DataFormat.RESCUING, OpenMode.CREATE).close();
        root.fsync();
        List<NodeRescue> shards = new ArrayList<>();
        for (Path shard : DataDirectory.shards(data)) {
            if (shards.isEmpty() || isStarted(shard)) {
                shards.add(run(storage, shard, true, clock));
            } else {
                ClusterRescue.startAfresh(shard);
                shards.add(NOT_STARTED);
            }
        }
        if (shards.get(0).hasReplica() && shards.get(0).replicas() != ClusterLayout.EVERY_NODE) {
            keepReplicationFactor(storage, data, shards.get(0).replicas(), clock);
        }
        root.delete(DataFormat.RESCUING);
        root.fsync();
        return shards;
    }

    /** A shard whose addition never finished holds no messages, so the new cluster may start it empty. */
    private static void requireUsedShards(ShardSettings storage, Path data, EpochClock clock) throws IOException {
        List<NodeRescue> found = inspectAll(storage, data, clock);
        int usedCount = usedShardCount(storage, data, clock);
        for (int number = 0; number < found.size(); number++) {
            Path shard = number == 0 ? data : DataDirectory.ofShard(data, number);
            boolean isUnfinished = usedCount > 0 && number >= usedCount && !isStarted(shard);
            if (!found.get(number).hasReplica() && !isUnfinished) {
                throw new IOException("shard " + number + " is not on this node (expected: the directories "
                        + DataDirectory.shard(shard) + " and " + DataDirectory.cluster(shard)
                        + ", copied from the node with the highest position)");
            }
        }
    }

    /** Stores the factor of the old cluster's bootstrap in the metadata shard, unless that has a later one. */
    private static void keepReplicationFactor(ShardSettings storage, Path data, int replicas, EpochClock clock)
            throws IOException {
        try (ShardLog log =
                ShardLog.open(storage, DiskDirectory.open(DataDirectory.shard(data)), clock, ShardListener.NO_OP)) {
            if (!log.table().contains(ReplicationFactor.KEY) && log.log().readOnlyReason() == null) {
                OfflineSettings.put(log, ReplicationFactor.KEY, replicas);
            }
        } finally {
            DirectoryOwner.of(data).takeAll();
        }
    }
}
