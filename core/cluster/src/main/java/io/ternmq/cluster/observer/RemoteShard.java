package io.ternmq.cluster.observer;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.leader.LeaderMonitor;
import io.ternmq.cluster.membership.ClusterBootstrap;
import io.ternmq.cluster.peer.CatalogImage;
import io.ternmq.cluster.peer.CatalogPage;
import io.ternmq.cluster.peer.Observers.Observer;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard without a local replica. Tracks its leader, so that clients can be proxied, and mirrors its catalog, which
 * the node's other shards need. The getters are thread-safe.
 */
public final class RemoteShard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShard.class);
    private static final long ROUND_MS = 200;
    private static final long MEMBERS_MS = 2_000;
    private static final long RESPONSE_TIMEOUT_MS = 1_000;

    private final ClusterSettings settings;
    private final EpochClock clock;
    private final LongSupplier copiedBytes;
    private final Runnable onListedAsMember;
    private final PeerPoller rounds;
    private final Catalog catalog = new Catalog();
    private final CountDownLatch copied = new CountDownLatch(1);
    private final RemoteMessages messages;
    private volatile NodeMembership nodeMembership;
    private volatile @Nullable RaftPeer leader;

    private long version;
    private long membersMs;
    private boolean storesMembers = true;

    /** A replica and its response. */
    private record Source(RaftPeer node, CatalogPage page) {}

    /**
     * @param nodeMembership the last known membership
     * @param copiedBytes bytes of the shard copied to this node so far; negative if no copy is in progress
     * @param onListedAsMember called repeatedly while the Raft group lists this node as a member
     */
    public RemoteShard(
            NodeMembership nodeMembership,
            ClusterSettings settings,
            EpochClock clock,
            LongSupplier copiedBytes,
            Runnable onListedAsMember) {
        this.copiedBytes = copiedBytes;
        this.onListedAsMember = onListedAsMember;
        this.nodeMembership = nodeMembership;
        this.settings = settings;
        this.clock = clock;
        this.rounds = new PeerPoller("tern-remote-shard", settings.identity(), RESPONSE_TIMEOUT_MS);
        this.messages = new RemoteMessages(this::leader, this::position, settings.identity());
    }

    public void start() {
        rounds.start(this::poll, ROUND_MS);
    }

    /**
     * Blocks until the catalog is known. The other shards need the metadata shard's catalog to authenticate users.
     *
     * @throws IOException if this node is stopped first
     */
    public void awaitCatalog(BooleanSupplier stopped) throws IOException {
        try {
            while (!copied.await(ROUND_MS, TimeUnit.MILLISECONDS)) {
                if (stopped.getAsBoolean()) {
                    throw new IOException("stopped while waiting for the nodes of shard "
                            + settings.shard().number());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Returns the shard's leader, or null if it is unknown. */
    public LeaderMonitor.@Nullable Leader leader() {
        RaftPeer current = leader;
        return current == null ? null : new LeaderMonitor.Leader(current, nodeMembership.group());
    }

    /** Returns a recent copy of the shard's committed catalog. */
    public Catalog catalog() {
        return catalog;
    }

    /** Returns the committed log position, in bytes, that the copy of the catalog reflects. */
    public long position() {
        return catalog.position();
    }

    public boolean isKnown() {
        return copied.getCount() == 0;
    }

    public RemoteMessages messages() {
        return messages;
    }

    public NodeMembership membership() {
        return nodeMembership;
    }

    private void poll() {
        Peers peers = rounds.peers(nodeMembership.group());
        Source source = source(peers);
        leader = source != null && source.page().serves() ? source.node() : null;
        try {
            if (source != null) {
                copy(peers, source);
            }
            if (isDue()) {
                updateMembers(
                        source == null ? search() : peers.group(source.node().getId()));
            }
        } catch (IOException e) {
            LOG.debug(
                    "Failed to poll the replicas of shard {}, retrying",
                    settings.shard().number(),
                    e);
        }
    }

    /** Returns the leader or, if there is none, the most up-to-date replica. */
    private @Nullable Source source(Peers peers) {
        List<RaftPeer> nodes = new ArrayList<>(nodeMembership.group().getPeers());
        RaftPeer before = leader;
        if (before != null) {
            nodes.remove(before);
            nodes.add(0, before);
        }
        Source best = null;
        for (RaftPeer node : nodes) {
            try {
                CatalogPage page = peers.catalog(node.getId(), 0, version, self());
                if (page.serves()) {
                    return new Source(node, page);
                }
                best = best == null || page.position() > best.page().position() ? new Source(node, page) : best;
            } catch (IOException e) {
                LOG.debug("{} does not respond", node, e);
            }
        }
        return best;
    }

    private void copy(Peers peers, Source source) throws IOException {
        CatalogPage page = source.page();
        if (page.position() < catalog.position()) {
            return; // this replica lags behind the previously polled one
        }
        if (page.version() != version) {
            ByteBuffer image = ByteBuffer.allocate(page.imageBytes()).put(page.bytes());
            while (image.hasRemaining()) {
                CatalogPage next = peers.catalog(source.node().getId(), image.position(), page.version(), self());
                if (next.version() != page.version()) {
                    return; // the catalog has changed; the next poll starts over
                }
                image.put(next.bytes());
            }
            catalog.publish(page.position(), () -> CatalogImage.apply(image.array(), catalog));
            version = page.version();
        }
        catalog.advanceTo(page.position());
        copied.countDown();
    }

    private Observer self() {
        return new Observer(settings.own(), copiedBytes.getAsLong());
    }

    private boolean isDue() {
        long nowMs = clock.time();
        if (nowMs < membersMs && nowMs >= membersMs - MEMBERS_MS) {
            return false;
        }
        membersMs = nowMs + MEMBERS_MS;
        return true;
    }

    /** No known replica responds, so other nodes are queried for the current replicas. */
    private @Nullable RaftGroup search() {
        List<NodeAddress> nodes = new ArrayList<>(nodeMembership.group().getPeers().stream()
                .map(NodeMembership::address)
                .toList());
        nodes.addAll(settings.bootstrapNodes());
        nodes.addAll(settings.join());
        nodes.remove(settings.own());
        for (NodeAddress node : nodes) {
            try {
                RaftGroup found = ClusterBootstrap.running(node, settings.identity());
                // The address may be that of another cluster's node.
                if (found != null
                        && found.getGroupId().equals(nodeMembership.group().getGroupId())) {
                    return found;
                }
            } catch (IOException e) {
                LOG.debug("{} does not respond", node, e);
            }
        }
        return null;
    }

    /**
     * Stops this object from writing the membership file {@code node}, because this node is becoming a member of the
     * shard's Raft group. Callable from any thread.
     */
    public synchronized void stopStoringMembers() {
        storesMembers = false;
    }

    private synchronized void store(NodeMembership changed) throws IOException {
        if (storesMembers) {
            changed.write(settings.directory());
        }
    }

    private void updateMembers(@Nullable RaftGroup now) throws IOException {
        NodeMembership before = nodeMembership;
        if (now != null && !now.getPeers().isEmpty() && !before.hasSameMembers(now)) {
            NodeMembership changed = before.with(now);
            store(changed);
            nodeMembership = changed;
            LOG.info("The replicas of shard {} are now on {}", settings.shard().number(), changed.addresses());
        }
        if (nodeMembership.addresses().contains(settings.own())) {
            onListedAsMember.run(); // the removal of this node's replica was never committed
        }
    }

    @Override
    public void close() {
        rounds.close();
        messages.close();
    }
}
