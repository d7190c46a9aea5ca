package io.ternmq.server;

import io.ternmq.broker.ShardListener;
import io.ternmq.broker.ShardLog;
import io.ternmq.cluster.ClusterRescue;
import io.ternmq.log.storage.DiskDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The result of a forced recovery, or of its dry run, on a stopped node's data directory.
 *
 * @param positionBytes the log end position, highest on the most up-to-date node; negative if the node has no replica
 *     of the shard
 * @param completed the number of pending Raft log entries that were applied to the log
 * @param aside where the old cluster's files were moved; null if the node still belongs to that cluster
 * @param replicas the node's previous {@code cluster.replicas}
 */
public record NodeRescue(
        long positionBytes, int completed, @Nullable Path aside, int replicas) {
    private static final long NOT_HERE = -1;

    /** Returns whether the node has a replica of the shard. */
    public boolean isHere() {
        return positionBytes != NOT_HERE;
    }

    static NodeRescue run(Settings settings, Path data, boolean leaves, EpochClock clock) throws IOException {
        Path cluster = DataFolder.cluster(data);
        if (!ClusterRescue.hasShard(cluster)) {
            return new NodeRescue(NOT_HERE, 0, null, ClusterRescue.replicas(cluster));
        }
        if (!Files.isDirectory(cluster) || !Files.isDirectory(DataFolder.shard(data))) {
            throw new IOException(data + ": not a cluster node (expected: the data directory of a cluster node)");
        }
        try (ShardLog log = ShardLog.open(
                EngineSettings.shard(settings),
                DiskDirectory.open(DataFolder.shard(data)),
                clock,
                ShardListener.SILENT)) {
            int completed = ClusterRescue.complete(cluster, log.log());
            int replicas = ClusterRescue.replicas(cluster);
            return new NodeRescue(
                    log.log().end().position(), completed, leaves ? ClusterRescue.leave(cluster) : null, replicas);
        }
    }
}
