package io.ternmq.http.api;

import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.MonitorAdmin.Status;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.Follower;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.shard.ShardStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** REST resource for liveness, readiness and health. */
public final class HealthResource {
    private static final long MIB = 1024 * 1024;

    /** A node without a heartbeat for longer than this is considered down rather than busy. */
    private static final long NODE_UNREACHABLE_MS = 10_000;

    private static final long NODE_LAG_BATCHES = 1_000;

    private final Broker broker;
    private final Path dataDirectory;
    private final long reserveBytes;
    private final boolean isRemotelyReachable;

    /**
     * @param dataDirectory the data directory
     * @param reserveBytes sends are rejected when the data disk has less free space than this
     * @param isRemotelyReachable whether other machines can connect
     */
    public HealthResource(Broker broker, Path dataDirectory, long reserveBytes, boolean isRemotelyReachable) {
        this.broker = broker;
        this.dataDirectory = dataDirectory;
        this.reserveBytes = reserveBytes;
        this.isRemotelyReachable = isRemotelyReachable;
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get("/health/live", "Returns 200 while the process is responsive.")
                        .requires(RequiredRole.NOTHING) // probes do not authenticate
                        .responds(
                                ResponseSchema.of(Health.class),
                                httpCall -> httpCall.json(new Health(Status.UP, List.of()))),
                Operation.get(
                                "/health/ready",
                                "Returns 200 while the server accepts requests, otherwise 503. A full disk or corruption "
                                        + "does not make it unready, since consumers are still served.")
                        .requires(RequiredRole.NOTHING) // probes do not authenticate
                        .responds(ResponseSchema.of(Health.class), this::ready),
                Operation.get("/health", "Same as /health/ready.")
                        .requires(RequiredRole.NOTHING) // probes do not authenticate
                        .responds(ResponseSchema.of(Health.class), this::ready),
                Operation.get(
                                HttpCall.BASE + "/health",
                                "Returns the server's health, with all reasons if it is unhealthy.")
                        .responds(ResponseSchema.of(Health.class), this::details));
    }

    private void ready(HttpCall httpCall) {
        String stopped = broker.stats().stoppedReason();
        httpCall.json(stopped == null ? 200 : 503, new Health(stopped == null ? Status.UP : Status.DOWN, List.of()));
    }

    private void details(HttpCall httpCall) {
        httpCall.execute(this::health, health -> {
            String open = openAccessWarning();
            Health all = open == null || health.status() == Status.DOWN
                    ? health
                    : new Health(
                            Status.DEGRADED,
                            Stream.concat(health.reasons().stream(), Stream.of(open))
                                    .toList());
            httpCall.json(all.status() == Status.DOWN ? 503 : 200, all);
        });
    }

    /** Returns a warning if remote clients have unauthenticated full access, otherwise null. */
    @Nullable
    String openAccessWarning() {
        return isRemotelyReachable && !broker.authentication().isRequired()
                ? "no users: any client that can reach a RocketMQ port has full access; 'tern user create "
                        + "admin --role admin --save admin.credentials' enables authentication"
                : null;
    }

    Health health(AdminService adminService) {
        return health(adminService.serverStats().stats());
    }

    private Health health(ShardStats stats) {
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

    private @Nullable String diskProblem() {
        try {
            long freeBytes = Files.getFileStore(dataDirectory).getUsableSpace();
            if (freeBytes < reserveBytes) {
                return "disk full: " + freeBytes / MIB + " MiB free (expected: at least " + reserveBytes / MIB
                        + "); messages are rejected until space is freed";
            }
            return freeBytes < 2 * reserveBytes
                    ? "disk nearly full: " + freeBytes / MIB + " MiB free; messages are rejected below "
                            + reserveBytes / MIB
                    : null;
        } catch (IOException e) {
            return "disk: " + dataDirectory + " cannot be checked: " + e.getMessage();
        }
    }
}
