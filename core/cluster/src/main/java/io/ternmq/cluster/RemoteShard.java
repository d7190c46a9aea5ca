package io.ternmq.cluster;

import io.ternmq.broker.catalog.Catalog;
import io.ternmq.cluster.Spectators.Spectator;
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
 * A shard that this node does not have: finds out who leads it, so that clients can be handed on, and copies its topics, groups and settings,
 * which the node's other shards need. A thread of its own asks; the getters are for any thread.
 */
final class RemoteShard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShard.class);
    private static final long ROUND_MS = 200;
    private static final long MEMBERS_MS = 2_000;
    private static final long ANSWER_MS_MAX = 1_000;

    private final ClusterSettings settings;
    private final EpochClock clock;
    private final LongSupplier copiedBytes;
    private final Runnable wanted;
    private final PeerRounds rounds;
    private final Catalog catalog = new Catalog();
    private final CountDownLatch copied = new CountDownLatch(1);
    private final RemoteMessages messages;
    private volatile Membership membership;
    private volatile @Nullable RaftPeer leader;
    private volatile long position;
    private long version;
    private long membersMs;
    private boolean storesMembers = true;

    /** A node with the shard, and what it has said. */
    private record Source(RaftPeer node, CatalogPage page) {}

    /**
     * Asks nobody yet.
     *
     * @param membership as it was when this node was asked or ran last
     * @param copiedBytes how much of the shard has been copied to this node; negative when it is to have none
     * @param wanted called again and again while the other nodes take this one for one of theirs
     */
    RemoteShard(
            Membership membership,
            ClusterSettings settings,
            EpochClock clock,
            LongSupplier copiedBytes,
            Runnable wanted) {
        this.copiedBytes = copiedBytes;
        this.wanted = wanted;
        this.membership = membership;
        this.settings = settings;
        this.clock = clock;
        this.rounds = new PeerRounds("tern-remote-shard", settings.identity(), ANSWER_MS_MAX);
        this.messages = new RemoteMessages(this::leader, this::position, settings.identity());
    }

    void start() {
        rounds.start(this::look, ROUND_MS);
    }

    /**
     * Waits until the catalog is known: without the first shard's, other shards would know no users.
     *
     * @throws IOException when this node was told to stop before
     */
    void awaitCatalog(BooleanSupplier stopped) throws IOException {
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

    /** @return who leads the shard, when that is known */
    LeaderWatch.@Nullable Leader leader() {
        RaftPeer current = leader;
        return current == null ? null : new LeaderWatch.Leader(current, membership.group());
    }

    /** @return the shard's committed topics, groups and settings, as they were a moment ago */
    Catalog catalog() {
        return catalog;
    }

    /** @return up to where the shard's log was committed then, in bytes */
    long position() {
        return position;
    }

    /** @return whether {@link #position} and {@link #catalog} are known */
    boolean isKnown() {
        return copied.getCount() == 0;
    }

    /** @return reads them at the node that leads */
    RemoteMessages messages() {
        return messages;
    }

    /** @return which nodes have the shard */
    Membership membership() {
        return membership;
    }

    private void look() {
        Peers peers = rounds.peers(membership.group());
        Source source = source(peers);
        leader = source != null && source.page().serves() ? source.node() : null;
        try {
            if (source != null) {
                copy(peers, source);
            }
            if (isDue()) {
                note(source == null ? search() : peers.group(source.node().getId()));
            }
        } catch (IOException e) {
            LOG.debug(
                    "The nodes with shard {} are asked again", settings.shard().number(), e);
        }
    }

    /** @return the node that leads; while there is none, the one that has most */
    private @Nullable Source source(Peers peers) {
        List<RaftPeer> nodes = new ArrayList<>(membership.group().getPeers());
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
                LOG.debug("{} does not answer", node, e);
            }
        }
        return best;
    }

    private void copy(Peers peers, Source source) throws IOException {
        CatalogPage page = source.page();
        if (page.position() < position) {
            return; // it has less of the log than the node that was asked before
        }
        if (page.version() != version) {
            ByteBuffer image = ByteBuffer.allocate(page.imageBytes()).put(page.bytes());
            while (image.hasRemaining()) {
                CatalogPage next = peers.catalog(source.node().getId(), image.position(), page.version(), self());
                if (next.version() != page.version()) {
                    return; // it has changed meanwhile: from the beginning in the next round
                }
                image.put(next.bytes());
            }
            CatalogImage.show(image.array(), catalog);
            version = page.version();
        }
        position = page.position();
        copied.countDown();
    }

    private Spectator self() {
        return new Spectator(settings.own(), copiedBytes.getAsLong());
    }

    private boolean isDue() {
        long nowMs = clock.time();
        if (nowMs < membersMs && nowMs >= membersMs - MEMBERS_MS) {
            return false;
        }
        membersMs = nowMs + MEMBERS_MS;
        return true;
    }

    /** None of those that had the shard answers; other nodes may know who has it by now. */
    private @Nullable RaftGroup search() {
        List<Address> nodes = new ArrayList<>(
                membership.group().getPeers().stream().map(Membership::address).toList());
        nodes.addAll(settings.first());
        nodes.addAll(settings.join());
        nodes.remove(settings.own());
        for (Address node : nodes) {
            try {
                RaftGroup found = Admission.running(node, settings.identity());
                if (found != null) {
                    return found;
                }
            } catch (IOException e) {
                LOG.debug("{} does not answer", node, e);
            }
        }
        return null;
    }

    /** This node is becoming a member: from now on the file {@code node} is no longer written here. Any thread. */
    synchronized void stopStoringMembers() {
        storesMembers = false;
    }

    private synchronized void store(Membership changed) throws IOException {
        if (storesMembers) {
            changed.write(settings.folder());
        }
    }

    private void note(@Nullable RaftGroup now) throws IOException {
        Membership before = membership;
        if (now != null && !now.getPeers().isEmpty() && !before.isOf(now)) {
            Membership changed = before.with(now);
            store(changed);
            membership = changed;
            LOG.info("Shard {} is on {} now", settings.shard().number(), changed.addresses());
        }
        if (membership.addresses().contains(settings.own())) {
            wanted.run(); // it had the shard, and they had not agreed yet to do without it
        }
    }

    @Override
    public void close() {
        rounds.close();
        messages.close();
    }
}
