package io.ternmq.cluster.membership;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.config.NodeZones;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.peer.ZoneQuery;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogEnd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a node that belongs to no cluster bootstraps a new cluster or joins a running cluster.
 *
 * <p>A cluster is bootstrapped only if none of its nodes knows of an existing cluster. This matters for a node whose
 * disk was replaced: it must neither bootstrap a second cluster nor vote as if it still had its Raft state.
 *
 * <p>A node with existing data bootstraps alone, and the other nodes join it. If they bootstrapped together, Raft could
 * elect an empty node, because it does not know about that data.
 */
public final class ClusterBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);
    private static final long RESPONSE_TIMEOUT_MS = 5_000;
    private static final long PAUSE_MS = 100;
    private static final int LOG_INTERVAL_ROUNDS = 100;
    private static final long JOIN_PAUSE_MS = 500;
    private static final int JOIN_LOG_INTERVAL_TRIES = 20;
    private static final int MISMATCH_ROUNDS = 20;

    private final ClusterSettings settings;
    private final BooleanSupplier stopped;
    private final Map<NodeAddress, String> zones = new HashMap<>();

    public ClusterBootstrap(ClusterSettings settings, BooleanSupplier stopped) {
        this.settings = settings;
        this.stopped = stopped;
    }

    /** Returns the shard's initial Raft group. Its members are final once {@link #findRunning} has returned null, and are then the same on all bootstrap nodes. */
    public RaftGroup initialGroup() {
        return RaftGroup.valueOf(
                NodeMembership.groupId(settings.bootstrapNodes()),
                settings.shard().initialReplicas(settings.bootstrapNodes(), new NodeZones(zones)).stream()
                        .map(node -> NodeMembership.peer(NodeMembership.bootstrapId(node), node))
                        .toList());
    }

    /** Returns the initial Raft group with this node as its only member. */
    public RaftGroup singleNodeGroup() {
        return RaftGroup.valueOf(
                initialGroup().getGroupId(),
                NodeMembership.peer(NodeMembership.bootstrapId(settings.own()), settings.own()));
    }

    /** Returns a fingerprint that is equal for equal logs, and empty for an empty log. */
    public static String summary(CommitLog log) {
        LogEnd end = log.end();
        return end.position() == 0
                ? ""
                : "log " + Long.toHexString(log.logId()) + " up to position " + end.position() + ", checksum "
                        + Integer.toHexString(end.checksum());
    }

    /**
     * Blocks until it is known whether to join or to bootstrap.
     *
     * @param ownData the {@link #summary} of this node's log
     * @return the running cluster that one of the nodes belongs to, or null if this node must bootstrap
     * @throws DifferentSettingsException if another node has different bootstrap settings or different data
     */
    @Nullable
    public RaftGroup findRunning(String ownData) throws IOException {
        List<NodeAddress> others = new ArrayList<>(settings.bootstrapNodes());
        others.addAll(settings.join());
        others.remove(settings.own());
        if (settings.shard().isFounded()) {
            return runningAmong(others);
        }
        // The nodes that have responded. They are not queried again until all nodes have responded.
        Set<NodeAddress> ready = new HashSet<>();
        NavigableMap<NodeAddress, String> data = new TreeMap<>(NodeAddress.ORDER);
        data.compute(settings.own(), (node, none) -> ownData.isEmpty() ? null : ownData);
        String difference = null;
        int differsFor = 0;
        for (int round = 0; !stopped.getAsBoolean(); round++) {
            boolean queriesAll = ready.isEmpty();
            List<NodeAddress> unreachable = new ArrayList<>();
            List<String> rejections = new ArrayList<>();
            learnZones(queriesAll);
            for (NodeAddress node :
                    others.stream().filter(node -> !ready.contains(node)).toList()) {
                try {
                    // Query the log fingerprint first and the Raft group second. A node that has just joined a group
                    // reports no fingerprint, but the second query then finds its group.
                    String there = PeerRpc.DATA.call(node, settings.identity());
                    RaftGroup running = joinable(node);
                    if (running != null) {
                        return running;
                    }
                    data.compute(node, (same, before) -> there);
                    difference = difference == null ? difference(node, !ownData.isEmpty(), there != null) : difference;
                    ready.add(node);
                } catch (IOException e) {
                    unreachable.add(node);
                    String hint = e.getCause() instanceof StatusRuntimeException status ? ShardNodes.hint(status) : "";
                    if (!hint.isEmpty()) {
                        rejections.add(node + hint);
                    }
                }
            }
            boolean isUnanimous = unreachable.isEmpty()
                    && queriesAll
                    && knowsZones()
                    && settings.join().isEmpty();
            if (difference == null && isUnanimous) {
                difference = conflict(data);
            }
            if (difference != null || !settings.join().isEmpty() || unreachable.isEmpty()) {
                ready.clear();
            }
            if (difference != null) {
                if (++differsFor == MISMATCH_ROUNDS) { // fail late, so that the other node sees the mismatch too
                    throw new DifferentSettingsException(difference);
                }
            } else if (isUnanimous && (data.isEmpty() || data.firstKey().equals(settings.own()))) {
                return null;
            }
            if (round % LOG_INTERVAL_ROUNDS == 0 && !isUnanimous) {
                logWaiting(unreachable);
                rejections.forEach(rejection -> LOG.warn("Cannot communicate with {}", rejection));
            }
            pause(PAUSE_MS);
        }
        throw new IOException("stopped while waiting for other nodes");
    }

    /** If this node has no zone, all nodes ignore zones. */
    private boolean needsZones() {
        return settings.shard().choosesReplicas() && !settings.zone().isEmpty();
    }

    private boolean knowsZones() {
        return !needsZones() || zones.keySet().containsAll(settings.bootstrapNodes());
    }

    /** @param asksAll whether to ask known nodes again, because they may have restarted with other settings */
    private void learnZones(boolean asksAll) {
        if (asksAll) {
            zones.clear();
        }
        for (NodeAddress node : settings.bootstrapNodes()) {
            try {
                if (needsZones() && !zones.containsKey(node)) {
                    zones.put(node, Objects.requireNonNullElse(ZoneQuery.ask(node, settings.identity()), ""));
                }
            } catch (IOException e) {
                LOG.debug("{} has not reported its zone", node, e);
            }
        }
    }

    /** A founder has never voted in its shard, so it may bootstrap without hearing from the other founders. */
    private @Nullable RaftGroup runningAmong(List<NodeAddress> founders) {
        for (NodeAddress node : founders) {
            try {
                RaftGroup running = running(node, settings.identity());
                if (running != null) {
                    return running;
                }
            } catch (IOException e) {
                LOG.debug("{} has not started the new shard", node, e);
            }
        }
        return null;
    }

    private static @Nullable String conflict(Map<NodeAddress, String> data) {
        return Set.copyOf(data.values()).size() <= 1
                ? null
                : "cluster.nodes: several nodes have different data: " + data
                        + "; keep the data of one node, and start the others with empty data directories";
    }

    /**
     * Returns the given node's Raft group. Returns null if that node has no group, or if its group is still being
     * bootstrapped and includes the local node.
     */
    private @Nullable RaftGroup joinable(NodeAddress node) throws IOException {
        GroupInfoReply info = ShardNodes.groupInfo(node, settings.identity(), RESPONSE_TIMEOUT_MS);
        if (info == null) {
            return null;
        }
        if (info.getGroup().getPeers().isEmpty()) {
            throw new IOException(node + " is joining, and does not know the members yet");
        }
        boolean isWithoutThisNode = !settings.bootstrapNodes().isEmpty()
                && knowsZones()
                && !NodeMembership.addresses(info.getGroup().getPeers())
                        .equals(NodeMembership.addresses(initialGroup().getPeers()));
        return hasEntries(info) || isWithoutThisNode ? info.getGroup() : null;
    }

    /** Blocks until a node reports the id of the running cluster's log. */
    public long logId(RaftGroup running) throws IOException {
        try (var peers = new Peers(running, settings.identity())) {
            while (!stopped.getAsBoolean()) {
                for (RaftPeer node : Peers.without(running, settings.own())) {
                    try {
                        long id = peers.status(node.getId()).logId();
                        if (id != 0) { // it is 0 while the node reopens its log
                            return id;
                        }
                    } catch (IOException e) {
                        LOG.debug("{} has not reported its log", node, e);
                    }
                }
                pause(PAUSE_MS);
            }
        }
        throw new IOException("stopped while waiting for other nodes");
    }

    /**
     * Blocks until a node reports the layout of the running cluster. In a new cluster, no node does so before the
     * first election.
     */
    public ClusterLayout layout(RaftGroup running) throws IOException {
        try (var peers = new Peers(running, settings.identity())) {
            while (true) {
                try {
                    return peers.layout(running.getPeers());
                } catch (IOException e) {
                    if (stopped.getAsBoolean()) {
                        throw e;
                    }
                }
                pause(PAUSE_MS);
            }
        }
    }

    /**
     * Describes how another node's bootstrap settings differ from the local ones; null if they match. A node with data
     * may have more shards than an empty one, which adopts the count when it joins.
     */
    private @Nullable String difference(NodeAddress node, boolean hasDataHere, boolean hasDataThere)
            throws IOException {
        if (settings.bootstrapNodes().isEmpty()) {
            return null;
        }
        BootstrapConfig there = BootstrapConfig.fetch(node, settings.identity());
        if (there == null) {
            return null;
        }
        BootstrapConfig here = BootstrapConfig.of(settings);
        return here.withAtLeast(hasDataThere ? there.layout().shards() : 0)
                .difference(node, there.withAtLeast(hasDataHere ? here.layout().shards() : 0));
    }

    private void logWaiting(List<NodeAddress> unreachable) {
        if (settings.join().isEmpty()) {
            LOG.info("Waiting for {}: a new cluster is bootstrapped once all its nodes are reachable", unreachable);
        } else {
            LOG.info("Waiting for {} to become a running cluster member", settings.join());
        }
    }

    /** Returns the Raft group of the shard served at the given address, or null if it does not exist yet. */
    public static @Nullable RaftGroup running(NodeAddress node, @Nullable NodeIdentity identity) throws IOException {
        GroupInfoReply info = ShardNodes.groupInfo(node, identity, RESPONSE_TIMEOUT_MS);
        return info != null && hasEntries(info) ? info.getGroup() : null;
    }

    /**
     * Returns whether the other members know that a member has never stored an entry. It was then only late for the
     * bootstrap, and has lost nothing.
     */
    public static boolean wasLate(RaftGroup running, NodeAddress member, @Nullable NodeIdentity identity) {
        List<Long> commitIndexes = new ArrayList<>();
        for (RaftPeer node : Peers.without(running, member)) {
            try {
                GroupInfoReply info = ShardNodes.groupInfo(NodeMembership.address(node), identity, RESPONSE_TIMEOUT_MS);
                Stream.ofNullable(info)
                        .flatMap(reply -> reply.getCommitInfos().stream())
                        .filter(known -> known.getServer()
                                .getAddress()
                                .equals(member.peerAddress().toString()))
                        .forEach(known -> commitIndexes.add(known.getCommitIndex()));
            } catch (IOException e) {
                LOG.debug("{} has not reported its members", node, e);
            }
        }
        return !commitIndexes.isEmpty() && Collections.max(commitIndexes) < 0;
    }

    private static boolean hasEntries(GroupInfoReply info) {
        LogInfoProto log = info.getLogInfoProto();
        return log.hasLastEntry() || log.hasLastSnapshot();
    }

    /**
     * Adds this node to the cluster, replacing any member with the same address. Retries while there is no leader or
     * another change is in progress.
     *
     * @param former the member that this node was before, possibly at another address; null if there is none
     * @param needsVote receives the configuration if a leaderless group already counts this node as a member
     * @return the committed configuration
     * @throws IOException if this node is stopped
     */
    public RaftGroup join(NodeMembership joining, @Nullable RaftPeerId former, Consumer<RaftGroup> needsVote)
            throws IOException {
        var reconfiguration = new Reconfiguration(settings.identity());
        RaftPeer own = NodeMembership.peer(joining.id().toString(), settings.own());
        for (int tries = 0; !stopped.getAsBoolean(); tries++) {
            try {
                return reconfiguration.add(reconfiguration.leader(joining.group()), own, former);
            } catch (IOException rejected) {
                if (rejected instanceof Reconfiguration.NoLeaderException) {
                    Optional.ofNullable(reconfiguration.groupWith(joining.group(), joining.id()))
                            .ifPresent(needsVote);
                }
                if (tries % JOIN_LOG_INTERVAL_TRIES == 0) {
                    LOG.info("The cluster cannot add this node yet, retrying: {}", rejected.getMessage());
                }
                pause(JOIN_PAUSE_MS);
            }
        }
        throw new IOException("stopped while joining the cluster");
    }

    /**
     * Waits until another node has added this staged node to the group. Unlike in {@link #join}, this node never adopts
     * a configuration in order to vote: in every staged change, the members that stay are a majority of both sides.
     *
     * @param isWanted whether the addition may still come
     * @return the committed configuration; it lacks this node if the addition is no longer wanted
     * @throws IOException if this node is stopped
     */
    public RaftGroup awaitAddition(NodeMembership joining, BooleanSupplier isWanted) throws IOException {
        var reconfiguration = new Reconfiguration(settings.identity());
        RaftPeer own = NodeMembership.peer(joining.id().toString(), settings.own());
        RaftGroup known = joining.group();
        for (int tries = 1; !stopped.getAsBoolean(); tries++) {
            try {
                Reconfiguration.Leader leader = reconfiguration.leader(known);
                known = leader.group();
                if (Peers.find(known, settings.own()) != null) {
                    return reconfiguration.add(
                            leader, own, null); // changes nothing, or only an earlier id of this node
                }
                if (!isWanted.getAsBoolean()) {
                    reconfiguration.requireSettled(leader);
                    return known;
                }
            } catch (IOException unsettled) {
                if (tries % JOIN_LOG_INTERVAL_TRIES == 0) {
                    LOG.info("The cluster has not added this node yet: {}", unsettled.getMessage());
                }
            }
            pause(JOIN_PAUSE_MS);
        }
        throw new IOException("stopped while joining the cluster");
    }

    private static void pause(long ms) throws IOException {
        try {
            // Polling: other machines send no notification when they are up.
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for other nodes", e);
        }
    }
}
