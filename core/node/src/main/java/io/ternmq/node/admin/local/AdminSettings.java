package io.ternmq.node.admin.local;

import io.ternmq.admin.MetricsSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The node configuration that the admin operations need.
 *
 * @param shardDirectory returns a shard's data directory, by shard number
 * @param reserveBytes the health warns once clients can send less than this before the disk is full
 * @param isRemotelyReachable whether other machines can connect
 * @param recordsHistory whether the key metrics are sampled and stored
 * @param portsApart the distance between the ports of consecutive shards
 * @param processMetrics supplies the metrics of this process
 */
public record AdminSettings(
        IntFunction<Path> shardDirectory,
        long reserveBytes,
        boolean isRemotelyReachable,
        boolean recordsHistory,
        int portsApart,
        Supplier<List<MetricsSnapshot.Family>> processMetrics) {}
