package io.ternmq.server.wiring.cluster;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.ternmq.admin.HealthProblem;
import io.ternmq.http.HttpGate;
import io.ternmq.http.HttpServer;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.server.settings.HttpPlan;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.wiring.NodeRuntime;
import io.ternmq.server.wiring.cluster.HttpModeSwitch.Metadata;
import io.ternmq.server.wiring.cluster.HttpModeSwitch.Mode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP ports of a cluster node. They are open for the whole lifetime of the node. The node normally serves HTTP
 * requests locally, regardless of which node is the leader. It relays connections to the metadata shard's leader in
 * only two cases: while that leader runs a version without the inter-node RPC, or while this node's copy of the user
 * accounts is out of date. A node that is catching up does not relay, because the leader would answer its readiness
 * probes. Thread-safe.
 */
public final class NodeHttp implements HttpGate, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHttp.class);
    private static final long CHECK_MS = 500;

    private final NodeRuntime runtime;
    private final @Nullable HttpPlan plan;
    private final @Nullable HttpServer server;
    /** The metadata shard's ports; null until this node has joined its cluster. */
    private volatile @Nullable RelayedPorts relay;

    private final HttpModeSwitch modes = new HttpModeSwitch(this::disconnectClients);
    private final Set<Integer> shardPorts = new HashSet<>();
    private final CatchUpLatch catchUp = new CatchUpLatch();
    private volatile boolean hasAllShards;
    private volatile boolean isStopping;

    /** @throws SettingException if a port is in use */
    public NodeHttp(NodeRuntime runtime) {
        this.runtime = runtime;
        this.plan = runtime.plan().http();
        int brokerPort = runtime.plan().firstShard().remoting().brokerPort();
        try {
            this.server = plan == null ? null : runtime.services().startHttp(plan, brokerPort, this);
        } catch (CannotListenException inUse) {
            throw portInUse(inUse);
        }
    }

    private static SettingException portInUse(CannotListenException cause) {
        return new SettingException(cause.getMessage() + "; stop what uses the port, or choose another one");
    }

    /** Starts serving, also on the other shards' HTTP ports. Call once the shard count is known. */
    public void start(RelayedPorts metadataPorts) {
        serveShards();
        synchronized (this) {
            modes.start(runtime.nanoClock().nanoTime());
            relay = metadataPorts;
        }
        checkPeriodically();
    }

    /** Opens the HTTP ports of the shards that have none yet. Call from one thread at a time. */
    public void serveShards() {
        try {
            for (int number = 1;
                    plan != null
                            && server != null
                            && number < runtime.node().router().count();
                    number++) {
                for (int port : plan.portsOfShard(number)) {
                    if (!shardPorts.contains(port)) {
                        var _ = server.bind(port);
                        shardPorts.add(port);
                    }
                }
            }
        } catch (CannotListenException inUse) {
            throw portInUse(inUse);
        }
    }

    private void checkPeriodically() {
        runtime.node().internalCaller().callerLoop().later(CHECK_MS, this::checkPeriodically);
        var _ = update();
    }

    /** Call once every shard has started on this node. */
    public void markShardsStarted() {
        hasAllShards = true;
    }

    /** Returns whether this node has caught up; see {@link CatchUpLatch}. */
    public boolean isCaughtUp() {
        if (!catchUp.isCaughtUp()) {
            updateCatchUp();
        }
        return catchUp.isCaughtUp();
    }

    private void updateCatchUp() {
        if (hasAllShards) {
            catchUp.update(
                    runtime.node().router().shards().stream()
                            .map(CatchUpLatch.Progress::of)
                            .toList(),
                    runtime.nanoClock().nanoTime());
        }
    }

    @Override
    public boolean isCatchingUp() {
        return !isCaughtUp() && runtime.node().router().shards().stream().anyMatch(NodeHttp::isLed);
    }

    private synchronized Mode update() {
        updateCatchUp();
        return relay == null
                ? Mode.UNAVAILABLE
                : modes.update(
                        metadata(), catchUp.isCaughtUp(), runtime.nanoClock().nanoTime());
    }

    private Metadata metadata() {
        ShardRouter router = runtime.node().router();
        ShardHandle metadata = router.metadata();
        if (isLed(metadata)) {
            return metadata.isCatalogCurrent() ? Metadata.CURRENT : Metadata.LAGGING;
        }
        return router.shards().stream().anyMatch(NodeHttp::isLed) ? Metadata.LEADERLESS : Metadata.CUT_OFF;
    }

    private void disconnectClients() {
        if (server != null) {
            LOG.info(
                    "Relaying HTTP to the leader, because {}",
                    isStopping ? "this node is stopping" : "this node's replica lags");
            server.disconnectClients();
        }
    }

    private static boolean isLed(ShardHandle shard) {
        return shard.state() != ShardHandle.State.LEADERLESS;
    }

    private Mode mode() {
        return modes.mode() == Mode.SERVED_HERE ? Mode.SERVED_HERE : update();
    }

    /** Returns whether requests are served, here or by the leader. */
    public boolean isAvailable() {
        return mode() != Mode.UNAVAILABLE;
    }

    @Override
    public List<HealthProblem> problems() {
        return runtime.services().problems().lastConditions();
    }

    @Override
    public boolean isOpen() {
        return mode() == Mode.SERVED_HERE;
    }

    @Override
    public boolean divert(Channel connection, EventLoop loop) {
        RelayedPorts ports = relay;
        if (ports == null || update() != Mode.RELAYED) {
            return false;
        }
        ports.relayHttp(connection, loop);
        return true;
    }

    public void markStopping() {
        isStopping = true;
    }

    /** Stops accepting connections, and lets requests in progress finish. */
    public void drain() {
        if (server != null) {
            server.drain();
        }
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}
