package io.ternmq.server;

import io.ternmq.cluster.Relay;
import io.ternmq.cluster.Relay.ServingNode;
import io.ternmq.http.LeaderlessHttp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's ports on this node while another node leads it: clients are relayed to that one. While this node begins or ends to lead, and while
 * nobody does, clients are kept waiting instead of being refused, since official clients give a message up after two or three refusals, which
 * take only milliseconds. A node that finds no leader for longer has just started, or is cut off from the others: it refuses clients, so that
 * they find another node at once. The first shard's HTTP ports stay open even then, for probes. Any thread.
 */
final class RelayedPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedPorts.class);
    private static final int HTTP_PORT_INDEX = 4;
    /** Longer than nodes take to choose another leader. */
    private static final long STAND_IN_AFTER_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long LEADERLESS_NS_MAX = TimeUnit.SECONDS.toNanos(3);
    private static final long AGAIN_MS = 1_000;

    /** For this long after stepping down, other nodes may still forward clients here. */
    private static final long STEP_DOWN_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterPlace place;
    private final Supplier<@Nullable RelayedPorts> standIn;
    private final NanoClock nanoClock;
    private final Relay relay;

    /** Null for other shards than the first, and without HTTP. */
    private final @Nullable Relay httpRelay;

    private volatile State state = State.STARTING;
    /** Open since this node knows a leader: since it started, or since it led itself. */
    private volatile CountDownLatch led = new CountDownLatch(1);

    private volatile @Nullable ServingNode leader;
    private volatile long leaderLostNs;
    private boolean closed;

    private enum State {
        /** This node does not belong to the cluster yet. */
        STARTING,
        /** Another node leads, or none does. */
        RELAYED,
        /** This node leads: its server has the ports, or is about to open them. */
        SERVED_HERE
    }

    /** @param standIn asked for another shard that is served, while nobody leads this one; null when there is none */
    RelayedPorts(ClusterPlace place, Supplier<@Nullable RelayedPorts> standIn, EpochClock clock, NanoClock nanoClock) {
        this.place = place;
        this.standIn = standIn;
        this.nanoClock = nanoClock;
        this.leaderLostNs = nanoClock.nanoTime();
        Settings settings = place.settings();
        int httpCount = place.cluster().shard().number() == 0 && settings.get(ServerSetting.HTTP_ENABLED)
                ? settings.get(ServerSetting.HTTP_PORTS).ports().size()
                : 0;
        IntPredicate isHttp = index -> index >= HTTP_PORT_INDEX && index < HTTP_PORT_INDEX + httpCount;
        this.relay = new Relay(place.listenHost(), ports(place, isHttp.negate()), this::answering, this::expectsLeader);
        this.httpRelay = httpCount == 0
                ? null
                : new Relay(
                        place.listenHost(),
                        ports(place, isHttp),
                        this::answering,
                        this::expectsLeader,
                        new Relay.Fallback(
                                LeaderlessHttp::isLivenessProbe,
                                new LeaderlessHttp(
                                        EngineSettings.remoting(settings).tls(), clock::time)::serve));
    }

    /** @return all ports in their order, with 0 for those that are not wanted */
    private static List<Integer> ports(ClusterPlace place, IntPredicate isWanted) {
        List<Integer> all = place.cluster().ports();
        return IntStream.range(0, all.size())
                .mapToObj(index -> isWanted.test(index) ? all.get(index) : 0)
                .toList();
    }

    private void forEachRelay(Consumer<Relay> action) {
        action.accept(relay);
        if (httpRelay != null) {
            action.accept(httpRelay);
        }
    }

    /**
     * Keeps the ports for this node.
     *
     * @param isNew whether there is no cluster yet. Then the ports answer, though to send clients away: whoever starts the other nodes may wait
     *     for that
     * @throws IOException when a port is taken
     */
    void take(boolean isNew) throws IOException {
        if (isNew) {
            relay.listen();
        } else {
            relay.reserve();
        }
        if (httpRelay != null) {
            httpRelay.listen();
        }
    }

    /** Answers clients from now on, as soon as a node leads. */
    synchronized void begin() {
        if (state == State.STARTING) {
            state = State.RELAYED;
        }
        update();
        relay.every(AGAIN_MS, this::update);
    }

    /** Clients come here again, since this node does not lead any more. */
    synchronized void takeBack() {
        state = State.RELAYED;
        led = new CountDownLatch(1);
        leaderLostNs = nanoClock.nanoTime();
        update();
    }

    /** Listens while that is of use to clients. */
    private synchronized void update() {
        if (state != State.RELAYED || closed) {
            return;
        }
        try {
            boolean isUseful = leader != null || (hasHeardOfLeader() && expectsLeader()) || standIn.get() != null;
            if (isUseful) {
                relay.listen();
            } else {
                relay.reserve();
            }
            if (httpRelay != null && (isUseful || nanoClock.nanoTime() - leaderLostNs >= STEP_DOWN_NS)) {
                httpRelay.listen();
            }
        } catch (IOException e) {
            LOG.error("Clients cannot reach this node, which is tried again: {}", e.getMessage());
        }
    }

    /** Until this node knows the next leader, others may take it for that, and would hand clients on to where those had to wait as well. */
    private boolean hasHeardOfLeader() {
        return led.getCount() == 0;
    }

    /** Frees the ports for the server that is about to open them. */
    synchronized void free() {
        state = State.SERVED_HERE;
        forEachRelay(Relay::rest);
    }

    /** The server of this node has opened the ports. */
    void servedHere() {
        led.countDown();
    }

    /** @param node which leads; null while none is known, and while this one does */
    void servedBy(@Nullable ServingNode node) {
        ServingNode before = leader;
        if (node == null && before != null) {
            leaderLostNs = nanoClock.nanoTime();
        }
        leader = node;
        if (before != null) {
            forEachRelay(Relay::hangUp); // clients ask again, and come to the new one
        }
        update();
        if (node != null) {
            led.countDown();
        }
    }

    /** @return the other node that leads, when one is known */
    @Nullable
    ServingNode leader() {
        return leader;
    }

    /** Waits until a node leads, and clients are answered. */
    void awaitLeader(long nanosMax) {
        try {
            boolean unused = led.await(nanosMax, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @return the node that leads. While none leads the first shard, another shard answers HTTP at its ports, which are those that people know */
    private @Nullable ServingNode answering() {
        if (state == State.SERVED_HERE) {
            return here(place.cluster().ports());
        }
        if (state == State.STARTING) {
            return null; // or it would report ready while it still joins
        }
        ServingNode current = leader;
        if (current != null
                || place.cluster().shard().number() > 0
                || nanoClock.nanoTime() - leaderLostNs < STAND_IN_AFTER_NS) {
            return current;
        }
        RelayedPorts other = standIn.get();
        return other == null ? null : other.httpHere();
    }

    /** A node that is cut off from the others finds no leader, though there may be one for long. */
    private boolean expectsLeader() {
        return state == State.SERVED_HERE || leader != null || nanoClock.nanoTime() - leaderLostNs < LEADERLESS_NS_MAX;
    }

    private ServingNode httpHere() {
        List<Integer> all = place.cluster().ports();
        List<Integer> ports = new ArrayList<>(Collections.nCopies(HTTP_PORT_INDEX, 0));
        ports.addAll(all.subList(HTTP_PORT_INDEX, all.size()));
        return here(ports);
    }

    private ServingNode here(List<Integer> ports) {
        boolean isEverywhere =
                ListenAddress.of(place.settings().get(ServerSetting.HOST)).isAnyLocalAddress();
        // not by the loopback address, from where clients need not encrypt
        return new ServingNode(isEverywhere ? place.cluster().own().host() : place.listenHost(), ports);
    }

    /** Ends all that is relayed, and frees the ports. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true; // a late leader change must not bind the ports again
        }
        forEachRelay(Relay::close);
    }
}
