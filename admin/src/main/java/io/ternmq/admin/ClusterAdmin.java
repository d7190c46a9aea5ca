package io.ternmq.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Manages the nodes of a cluster, and drains a server of producer traffic. */
public interface ClusterAdmin {
    /** Queries every node for its status. The list is empty on a standalone server. */
    List<NodeStatus> nodes();

    /** Starts to transfer leadership to a reachable node, and returns that node without waiting. */
    @Audited("cluster transfer")
    NodeStatus transferLeadership(String address);

    /** Removes a permanently lost node. */
    @Audited("cluster remove")
    void removeNode(String address);

    /**
     * Adds a shard to a cluster or a standalone server, and returns once new topics use it. No key moves.
     *
     * @param shardCount the number of shards afterwards, so that a repeated call adds no second shard
     * @return false if the shard had been added already
     */
    @Audited(value = "cluster add-shard", parameters = "shards")
    boolean addShard(int shardCount);

    /**
     * Sets the number of nodes that store each shard of a cluster, and returns once that is stored. The cluster then
     * moves one replica at a time. All nodes must be running.
     *
     * @param replicas an odd number, from 3 to the number of nodes
     * @return false if the cluster had that number already
     */
    @Audited(value = "cluster set-replicas", parameters = "replicas")
    boolean setReplicas(int replicas);

    /** Returns the feature level. If shards differ, because finalizing was interrupted, it is their lowest. */
    UpgradeStatus upgradeStatus();

    /**
     * Raises the feature level, and returns once every shard has it. Versions without that level cannot open the data
     * afterwards. Every node must be running, and support the level. Safe to repeat.
     *
     * @param level from the current level to {@link UpgradeStatus#newestLevel}
     * @return false if the level had been raised already, possibly by an attempt whose response was lost
     */
    @Requires(Role.ADMIN)
    @Audited(value = "upgrade finalize", parameters = "level", idempotent = true)
    boolean finalizeUpgrade(int level);

    /**
     * Measures a node's disk, clock, resources and certificates. Takes up to a few seconds.
     *
     * @param address as in {@link #nodes}; empty for a standalone server
     */
    @Requires(Role.OPERATOR)
    NodeReport inspect(String address);

    /**
     * Returns a node's recent log, settings and thread dump by file name, without secrets or message bodies.
     *
     * @param address as in {@link #nodes}; empty for a standalone server
     */
    @Requires(Role.ADMIN)
    @Audited("server bundle")
    Map<String, String> supportFiles(String address);

    boolean offersWrites();

    /**
     * Sets whether the server advertises its topics to producers. Pass false to drain the server. Draining lasts until
     * a call with true, or until a restart.
     */
    @Audited(value = "server writes", parameters = "offered")
    void offerWrites(boolean offered);

    /**
     * @param level the feature level, which decides the formats that are written
     * @param newestLevel the highest level that the server's version supports
     */
    record UpgradeStatus(int level, int newestLevel) {
        public UpgradeStatus merge(UpgradeStatus other) {
            return new UpgradeStatus(Math.min(level, other.level), Math.min(newestLevel, other.newestLevel));
        }
    }

    /**
     * @param address its client address
     * @param role leader, follower, copies (a learner that is still syncing) or silent (unreachable)
     * @param behind its lag in Raft log entries, as far as the other nodes know
     * @param problem why it is unreachable; null if it is reachable
     * @param has the shards that it replicates; null if there is only one
     * @param leads the shards that it leads; null if there is only one
     * @param zone its setting {@code node.zone}; null if it has none, or is unreachable
     * @param version its version of TernMQ; null if it is unreachable
     * @param diskBytes the size of its data directory's disk; null like the version
     * @param diskFreeBytes the free space on that disk; null if it is unknown
     */
    record NodeStatus(
            String address,
            String role,
            long behind,
            long logBytes,
            @Nullable String problem,
            @Nullable List<String> has,
            @Nullable List<String> leads,
            @Nullable String zone,
            @Nullable String version,
            @Nullable Long diskBytes,
            @Nullable Long diskFreeBytes) {

        /** A node of which neither the version nor the disk is known. */
        public NodeStatus(
                String address,
                String role,
                long behind,
                long logBytes,
                @Nullable String problem,
                @Nullable List<String> has,
                @Nullable List<String> leads,
                @Nullable String zone) {
            this(address, role, behind, logBytes, problem, has, leads, zone, null, null, null);
        }

        public NodeStatus merge(NodeStatus other) {
            return new NodeStatus(
                    address,
                    role,
                    behind + other.behind,
                    logBytes + other.logBytes,
                    problem,
                    Merges.concatNullable(has, other.has),
                    Merges.concatNullable(leads, other.leads),
                    zone == null ? other.zone : zone,
                    version == null ? other.version : version,
                    diskBytes == null ? other.diskBytes : diskBytes,
                    diskFreeBytes == null ? other.diskFreeBytes : diskFreeBytes);
        }
    }
}
