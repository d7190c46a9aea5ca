package io.ternmq.node.admin.local;

import io.ternmq.admin.Merges;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.MonitorAdmin.Status;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.Follower;
import io.ternmq.shard.ShardSpace;
import io.ternmq.shard.ShardStats;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Checks the health of a shard. Admin threads only. */
record ShardHealth(Broker broker, Path dataDirectory, long reserveBytes, boolean isRemotelyReachable) {
    private static final long MIB = 1024 * 1024;

    /** A node that has sent no heartbeat for longer than this is considered down rather than busy. */
    private static final long NODE_UNREACHABLE_MS = 10_000;

    private static final long NODE_LAG_BATCHES = 1_000;

    /** Returns a warning if remote clients have unauthenticated full access, otherwise null. */
    @Nullable
    String openAccessWarning() {
        return isRemotelyReachable && !broker.authentication().isRequired()
                ? "no users: any client that can reach a RocketMQ or Kafka port has full access; 'tern user create "
                        + "admin --role admin --save admin.credentials' enables authentication"
                : null;
    }

    Health withWarnings() {
        Health health = health();
        String open = openAccessWarning();
        return open == null || health.status() == Status.DOWN
                ? health
                : new Health(Status.DEGRADED, Merges.concat(health.reasons(), List.of(open)));
    }

    Health health() {
        ShardStats stats = broker.stats();
        List<String> reasons = new ArrayList<>();
        if (stats.stoppedReason() != null) {
            reasons.add("stopped: " + stats.stoppedReason() + "; restart the server to recover");
            return new Health(Status.DOWN, reasons);
        }
        String readOnly = broker.readOnlyReason();
        if (readOnly != null) {
            reasons.add("read-only: " + readOnly + "; set log.accept-damage=true to allow writes again");
        }
        String disk = diskProblem();
        if (disk != null) {
            reasons.add(disk);
            reasons.add(diskUse(stats));
        }
        if (stats.corruptionCount() > 0) {
            reasons.add("corruption: " + stats.corruptionCount()
                    + " ranges of the log are unreadable; see the server log for their positions");
        }
        for (Follower node : broker.followers()) {
            String problem = problem(node);
            if (problem != null) {
                reasons.add(problem);
            }
        }
        Optional.ofNullable(broker.authentication().keyProblem()).ifPresent(reasons::add);
        if (broker.metadataShard().isEmpty()) {
            Optional.ofNullable(broker.authentication().keyProblemOfOtherNodes())
                    .ifPresent(reasons::add);
        }
        long aheadMs = broker.timeAheadMs();
        if (aheadMs > 1_000) {
            reasons.add("clock: it is " + aheadMs + " ms behind the log's time; the system clock was set back");
        }
        return new Health(reasons.isEmpty() ? Status.UP : Status.DEGRADED, reasons);
    }

    private static @Nullable String problem(Follower node) {
        if (node.silentMs() > NODE_UNREACHABLE_MS) {
            return "cluster: the node " + node.address() + " has been unreachable for "
                    + TimeUnit.MILLISECONDS.toSeconds(node.silentMs()) + " s; restart or replace it";
        }
        return node.behind() > NODE_LAG_BATCHES
                ? "cluster: the node " + node.address() + " lags by " + node.behind()
                        + " batches; if the lag does not shrink, its disk or network is too slow"
                : null;
    }

    /** Names no topic, because every user may read the health. */
    private String diskUse(ShardStats stats) {
        ShardSpace space = broker.space();
        long logBytes = stats.logBytes() + space.graceBytes();
        long usedBytes = broker.diskUse().totalBytes() - space.freeBytes();
        return "disk use: the log takes " + logBytes / MIB + " MiB, of which " + space.reclaimableBytes() / MIB
                + " MiB can be freed, and indexes and other files " + Math.max(0, usedBytes - logBytes) / MIB
                + " MiB; tern doctor lists the largest topics";
    }

    private @Nullable String diskProblem() {
        ShardSpace space = broker.space();
        long freeMib = space.freeBytes() / MIB;
        try {
            FileStore unused = Files.getFileStore(dataDirectory);
            if (space.isFull()) {
                return "disk full: " + freeMib + " MiB free; messages are rejected until "
                        + Math.max(freeMib + 1, space.reservedBytes() / MIB) + " MiB are free";
            }
            return space.freeBytes() - space.reservedBytes() < reserveBytes
                    ? "disk nearly full: " + freeMib + " MiB free; messages are rejected below "
                            + space.reservedBytes() / MIB
                    : null;
        } catch (IOException e) {
            return "disk: " + dataDirectory + " cannot be checked: " + e.getMessage();
        }
    }
}
