package io.ternmq.server.wiring.cluster;

import io.ternmq.broker.admin.ShardCountRecorder;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.NewShard;
import io.ternmq.server.settings.NodeConfig;
import io.ternmq.server.wiring.NodeRuntime;
import io.ternmq.shard.catalog.AddedShard;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds shards to a running cluster. The metadata shard's leader checks the nodes and stores an {@link AddedShard}.
 * Every node follows that setting by itself, so the operation outlives a crash of any node. Thread-safe.
 */
public final class ShardAddition implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardAddition.class);
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    /** Less than the time for which an admin call waits. */
    public static final Duration LEADER_WAIT = Duration.ofSeconds(20);

    private static final String OK = "ok";

    private final NodeRuntime runtime;
    private final NodeConfig config;
    private final List<NodeShard> shards;
    private final Starter starter;
    private final Thread thread = new Thread(this::run, "tern-shard-addition");
    private final AtomicInteger begunCount = new AtomicInteger();

    private volatile boolean isClosed;

    /** Starts a shard on this node, and blocks while that waits for other nodes. */
    @FunctionalInterface
    public interface Starter {
        void start(NodeConfig shard) throws IOException;
    }

    /** @param shards this node's shards, indexed by number */
    public ShardAddition(NodeRuntime runtime, NodeConfig config, List<NodeShard> shards, Starter starter) {
        this.runtime = runtime;
        this.config = config;
        this.shards = shards;
        this.starter = starter;
        // The cluster's layout is stored only at bootstrap or join. A shard added since is known by its directory.
        Path data = runtime.plan().dataDirectory();
        for (int number = 1; ClusterNode.hasMembership(clusterDirectory(data, number)); number++) {
            begunCount.set(number + 1);
        }
    }

    private static Path clusterDirectory(Path data, int number) {
        return DataDirectory.cluster(DataDirectory.ofShard(data, number));
    }

    /** Returns the shard count as far as additions have raised it; 0 if there was none. */
    public int shardCount() {
        ClusterNode metadata = shards.isEmpty() ? null : shards.get(0).node();
        return Math.max(
                begunCount.get(), metadata == null ? 0 : metadata.catalog().addedShardCount());
    }

    /** Returns the number of shards up to the last one that this node has begun to start; 0 if it has only one. */
    public int begunCount() {
        return begunCount.get();
    }

    /** Begins to follow the metadata shard. Call once the shards that this node knew of have started. */
    public void start() {
        thread.setDaemon(true);
        thread.start();
    }

    private ClusterNode metadata() {
        return shards.get(0).startedNode();
    }

    private void run() {
        for (int started = shards.size(); !isClosed; ) {
            try {
                if (startIfAdded(started)) {
                    started++;
                    continue;
                }
                LockSupport.parkNanos(ROUND_NS);
            } catch (IOException | RuntimeException failure) {
                if (!isClosed) {
                    LOG.error("Failed to start shard {}, retrying: {}", started, failure.toString());
                    LockSupport.parkNanos(RETRY_NS);
                }
            }
        }
    }

    private boolean startIfAdded(int number) throws IOException {
        Catalog catalog = metadata().catalog();
        AddedShard added = catalog.table().get(Catalog.ADDED_SHARD);
        if (added == null || added.number() < number) {
            return false;
        }
        boolean isRunning = number < catalog.shardCount();
        if (!isRunning && !hasFounders(added)) {
            return false;
        }
        begunCount.accumulateAndGet(number + 1, Math::max);
        String id = metadata().id();
        boolean isFounder = !isRunning && id != null && added.founders().containsKey(id);
        List<NodeAddress> others = isFounder
                ? added.founders().values().stream().map(NodeAddress::parse).toList()
                : nodes();
        starter.start(config.ofAddedShard(number, metadata().layout(), others, isFounder));
        LOG.info("Started the new shard {}", number);
        return true;
    }

    /** A backup or a rescue may have carried an unfinished addition into a cluster that lacks its founders. */
    private boolean hasFounders(AddedShard added) {
        long presentCount = metadata().membersById().keySet().stream()
                .filter(added.founders()::containsKey)
                .count();
        return 2 * presentCount > added.founders().size();
    }

    /** Returns all known nodes, by their addresses for the metadata shard. */
    private List<NodeAddress> nodes() {
        return Stream.concat(
                        shards.stream().flatMap(shard -> shard.members().stream()),
                        metadata().reachableNodes().stream())
                .distinct()
                .toList();
    }

    /** Returns why the node cannot take the shard; null if it can. */
    private @Nullable String check(NodeAddress node, int number) throws IOException {
        String response = node.equals(config.cluster().own())
                ? respond(number)
                : metadata().checkShard(node, number);
        if (response == null) {
            return "it runs a version before 0.5";
        }
        return response.equals(OK) ? null : response;
    }

    /** Responds to another node's check. */
    String respond(int number) {
        return number < Math.max(1, shardCount())
                ? OK
                : Objects.requireNonNullElse(config.newShard().portProblem(number, true), OK);
    }

    /** See {@link io.ternmq.admin.ClusterAdmin#addShard}. Call on the metadata shard's leader. Blocks. */
    boolean add(int shardCount) {
        AddedShard last = metadata().catalog().table().get(Catalog.ADDED_SHARD);
        // A new leader may not have begun the last shard yet, and must not choose other founders for it.
        int current = Math.max(metadata().layout().shards(), last != null && hasFounders(last) ? last.number() + 1 : 0);
        NewShard.checkCount(shardCount, current);
        if (shardCount == 1) {
            return false;
        }
        if (shardCount > current) {
            requireAbleNodes(current);
            LocalShard leader = runtime.node().router().metadata().local();
            if (leader == null) {
                throw new RejectedException(ErrorCode.STOPPED, "the metadata shard's leader has changed; try again");
            }
            Map<String, String> founders = new HashMap<>();
            metadata().membersById().forEach((id, address) -> founders.put(id, address.toString()));
            ShardCountRecorder.beginAddition(leader.adminExecutor(), new AddedShard(current, founders));
        }
        awaitRecorded(shardCount);
        return shardCount > current;
    }

    private void requireAbleNodes(int number) {
        for (NodeAddress node : nodes()) {
            String problem;
            try {
                problem = check(node, number);
            } catch (IOException unreachable) {
                continue; // it starts the shard when it is back start it, or remove it from the cluster";
            }
            if (problem != null) {
                throw new RejectedException(ErrorCode.ILLEGAL, node + " cannot take a new shard: " + problem);
            }
        }
    }

    private void awaitRecorded(int shardCount) {
        long endNs = runtime.nanoClock().nanoTime() + LEADER_WAIT.toNanos();
        while (runtime.node().router().metadata().catalog().shardCount() < shardCount) {
            if (isClosed || runtime.nanoClock().nanoTime() - endNs >= 0) {
                throw new RejectedException(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "shard " + (shardCount - 1) + " has no leader yet. The nodes keep starting it; see their "
                                + "logs, and repeat the request to wait for it");
            }
            LockSupport.parkNanos(ROUND_NS);
        }
    }

    /** Waits until no shard is being started. The {@link Starter} must have been told to stop. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
