package io.ternmq.server.wiring.cluster;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.ternmq.admin.HealthProblem;
import io.ternmq.cluster.proxy.LeaderProxy;
import io.ternmq.cluster.proxy.LeaderProxy.ServingNode;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.server.settings.ReplicaPlan;
import io.ternmq.server.wiring.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns a shard's ports on this node. Clients go to the local server while this node is the leader, and are proxied to
 * the leader otherwise. The ports keep listening through a leader change, except on a leader that is deposed or stops.
 *
 * <p>During a leader change or election, clients are kept waiting instead of being rejected. The reason is that
 * RocketMQ's official clients give up on a message after two or three refused connections, which takes only
 * milliseconds.
 *
 * <p>If this node knows no leader for longer than an election takes, it has just started or is partitioned from the
 * cluster. It then refuses connections, so that clients fail over to another node at once.
 *
 * <p>HTTP ports belong to {@link NodeHttp}. Thread-safe.
 */
final class RelayedPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedPorts.class);
    private static final int HTTP_PORT_INDEX = 4;

    private static final long LEADERLESS_NS_MAX = TimeUnit.SECONDS.toNanos(3);
    /**
     * How long an announced leadership transfer stays in effect. It must exceed the time that a follower takes to
     * notice that its leader has stopped serving.
     */
    private static final long ANNOUNCEMENT_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /**
     * After a leadership transfer, how long proxied connections to the former leader stay open. This gives the former
     * leader time to close them itself.
     */
    private static final long HANDOVER_MS_MAX = 2_000;

    private static final long RETRY_MS = 1_000;

    private final ReplicaPlan config;
    private final NodeRuntime runtime;
    private final NanoClock nanoClock;
    private final LeaderProxy leaderProxy;
    private final Supplier<List<HealthProblem>> problems;

    private volatile State state = State.STARTING;
    /** Released once a leader is known; reset when this node steps down. */
    private volatile CountDownLatch leaderKnown = new CountDownLatch(1);

    private volatile @Nullable ServingNode leader;

    private volatile long leaderLostNs;
    /** When the leadership transfer announced by the current leader stops being expected. */
    private volatile long announcementEndNs;
    /** Whether this node's last step-down was an announced leadership transfer. */
    private boolean hasTransferred;

    private boolean closed;

    private enum State {
        /** This node has not joined the cluster yet. */
        STARTING,
        /** Another node is the leader, or there is none. */
        RELAYED,
        /** This node is the leader: its server accepts the clients or is about to. */
        SERVED_HERE
    }

    RelayedPorts(ReplicaPlan config, NodeRuntime runtime) {
        this.config = config;
        this.runtime = runtime;
        this.nanoClock = runtime.nanoClock();
        this.leaderLostNs = nanoClock.nanoTime();
        this.announcementEndNs = leaderLostNs;
        List<Integer> ports = new ArrayList<>(config.cluster().ports());
        Collections.fill(ports.subList(HTTP_PORT_INDEX, HTTP_PORT_INDEX + config.httpPortCount()), 0);
        var failures = new ProxyFailures(config.cluster().ports(), nanoClock);
        this.problems = () -> failures.problems(target());
        this.leaderProxy = new LeaderProxy(
                runtime.loops(),
                new UnreadResponses.Settings(
                        runtime.node().memory(),
                        () -> runtime.services().settings().limits().stallMs()),
                new ProxyAdmission(
                        config.cluster().shard().number(),
                        runtime.node().memory(),
                        () -> runtime.services().settings().limits().connectionsMax()),
                failures,
                config.listenHost(),
                ports,
                this::target,
                this::expectsLeader);
    }

    void relayHttp(Channel connection, EventLoop loop) {
        leaderProxy.adopt(connection, loop, HTTP_PORT_INDEX);
    }

    /**
     * Reserves the ports.
     *
     * @param isNew whether the cluster is not bootstrapped yet. In that case the ports accept connections and close
     *     them at once, because a startup script may wait for a port to accept connections before it starts the other
     *     nodes.
     * @throws IOException if a port is in use
     */
    void reserve(boolean isNew) throws IOException {
        if (isNew) {
            leaderProxy.listen();
        } else {
            leaderProxy.reserve();
        }
    }

    /** Starts proxying clients as soon as there is a leader. */
    synchronized void start() {
        if (state == State.STARTING) {
            state = State.RELAYED;
        }
        runtime.node().problems().watch(problems);
        updatePeriodically();
    }

    private void updatePeriodically() {
        runtime.node().internalCaller().callerLoop().later(RETRY_MS, this::updatePeriodically);
        update();
    }

    /** Keeps new clients waiting for the next leader, because the current one is about to close its connections. */
    void transferAnnounced() {
        announcementEndNs = nanoClock.nanoTime() + ANNOUNCEMENT_NS;
    }

    private boolean isTransferAnnounced() {
        return nanoClock.nanoTime() - announcementEndNs < 0;
    }

    /** Resumes proxying when this node steps down, before its server closes. */
    synchronized void resume() {
        hasTransferred = isTransferAnnounced();
        leaderKnown = new CountDownLatch(1);
        leaderLostNs = nanoClock.nanoTime();
        state = State.RELAYED;
        leaderProxy.setMode(LeaderProxy.Mode.PROXY);
        update();
    }

    /** Listens only while clients can be served or a leader is expected. */
    private synchronized void update() {
        if (state != State.RELAYED || closed) {
            return;
        }
        try {
            boolean shouldListen = leader != null || ((hasSeenLeader() || hasTransferred) && expectsLeader());
            if (shouldListen) {
                leaderProxy.listen();
            } else {
                leaderProxy.reserve();
            }
        } catch (IOException e) {
            LOG.error("Failed to bind the client ports, retrying: {}", e.getMessage());
        }
    }

    /**
     * Returns whether a leader has been known since this node started or last stepped down. Until then, the ports
     * refuse connections. Other nodes may still believe that this node is the leader, and clients that they proxy here
     * would only wait. An announced transfer is an exception, because the other nodes then know of the change.
     */
    private boolean hasSeenLeader() {
        return leaderKnown.getCount() == 0;
    }

    /** Returns the event loops with which the local server binds these ports. */
    EventLoops localLoops() {
        return leaderProxy.localLoops();
    }

    /** Makes new clients wait for the local server, which is about to start. */
    synchronized void holdClients() {
        leaderProxy.setMode(LeaderProxy.Mode.HOLD);
        state = State.SERVED_HERE;
        try {
            if (!closed) {
                leaderProxy.listen();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Signals that the local server accepts clients. */
    void servedHere() {
        leaderProxy.setMode(LeaderProxy.Mode.LOCAL);
        leaderKnown.countDown();
    }

    /** @param node the leader; null if none is known or this node is the leader */
    void servedBy(@Nullable ServingNode node) {
        ServingNode before = leader;
        if (node == null && before != null) {
            leaderLostNs = nanoClock.nanoTime();
        }
        leader = node;
        boolean isTransfer = isTransferAnnounced();
        announcementEndNs = nanoClock.nanoTime();
        // The former leader closes its connections without failing requests, so give it time to do that.
        if (before != null && isTransfer) {
            runtime.node().internalCaller().callerLoop().later(HANDOVER_MS_MAX, leaderProxy::closeStaleConnections);
        } else if (before != null) {
            leaderProxy.closeStaleConnections(); // clients reconnect and reach the new leader
        }
        update();
        if (node != null) {
            leaderKnown.countDown();
        }
    }

    /** Returns the remote leader, or null if none is known. */
    @Nullable
    ServingNode leader() {
        return leader;
    }

    /** Waits until there is a leader and clients are served. */
    void awaitLeader(long nanosMax) {
        try {
            var _ = leaderKnown.await(nanosMax, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private @Nullable ServingNode target() {
        if (state == State.SERVED_HERE) {
            return localNode(config.cluster().ports());
        }
        return state == State.STARTING || isTransferAnnounced() ? null : leader;
    }

    /**
     * Returns whether a leader is known, or was lost so recently that a new leader is expected soon. The time is
     * limited because a partitioned node never learns of a leader, even if the other nodes elected one long ago.
     */
    private boolean expectsLeader() {
        return state == State.SERVED_HERE || leader != null || nanoClock.nanoTime() - leaderLostNs < LEADERLESS_NS_MAX;
    }

    private ServingNode localNode(List<Integer> ports) {
        // The proxy avoids connecting over the loopback address, because clients on that address are exempt from the
        // TLS requirement.
        return new ServingNode(
                config.isWildcard() ? config.cluster().own().host() : config.listenHost(),
                ports,
                ProxyProtocol.RELAY_KEY);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true; // a late leader change must not bind the ports again
        }
        runtime.node().problems().unwatch(problems);
        leaderProxy.close();
    }
}
