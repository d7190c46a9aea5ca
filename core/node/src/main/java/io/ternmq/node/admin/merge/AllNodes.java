package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ClusterAdmin;
import io.ternmq.admin.Merges;
import io.ternmq.admin.NodeReport;
import io.ternmq.node.ShardHandle;
import java.util.List;
import java.util.Map;

/** The nodes of all shards. Each is listed once, with the shards that it replicates and leads. */
record AllNodes(ShardCalls calls, int portsApart) implements ClusterAdmin {
    @Override
    public List<NodeStatus> nodes() {
        return Merges.byKey(
                calls.successful(calls.each(admin -> admin.cluster().nodes())).stream()
                        .flatMap(part -> part.value().stream().map(node -> inShard(node, part.shard()))),
                NodeStatus::address,
                NodeStatus::merge);
    }

    @Override
    public NodeStatus transferLeadership(String address) {
        return calls.metadata().cluster().transferLeadership(address);
    }

    @Override
    public void removeNode(String address) {
        calls.metadata().cluster().removeNode(address);
    }

    @Override
    public boolean addShard(int shardCount) {
        return calls.metadata().cluster().addShard(shardCount);
    }

    @Override
    public boolean setReplicas(int replicas) {
        return calls.metadata().cluster().setReplicas(replicas);
    }

    @Override
    public UpgradeStatus upgradeStatus() {
        return calls.merged(admin -> admin.cluster().upgradeStatus(), UpgradeStatus::merge);
    }

    @Override
    public boolean finalizeUpgrade(int level) {
        boolean isRaised = calls.metadata().cluster().finalizeUpgrade(level);
        calls.push().definitions(List.of(), shardsBelow(level)); // every snapshot carries the level
        List<ShardHandle> lagging = shardsBelow(level);
        if (!lagging.isEmpty()) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE,
                    AdminException.SHARD_UNREACHABLE,
                    "the upgrade is final, but " + lagging.get(0).brokerName() + " has not confirmed level " + level
                            + " yet. It follows by itself; repeat the request to wait for it");
        }
        return isRaised;
    }

    private List<ShardHandle> shardsBelow(int level) {
        return calls.each(admin -> admin.cluster().upgradeStatus()).stream()
                .filter(part -> !part.isSuccess() || part.value().level() < level)
                .map(ShardCalls.Part::shard)
                .toList();
    }

    @Override
    public NodeReport inspect(String address) {
        return calls.metadata().cluster().inspect(address);
    }

    @Override
    public Map<String, String> supportFiles(String address) {
        return calls.metadata().cluster().supportFiles(address);
    }

    @Override
    public boolean offersWrites() {
        return calls.merged(admin -> admin.cluster().offersWrites(), Boolean::logicalOr);
    }

    @Override
    public void offerWrites(boolean offered) {
        calls.broadcast(admin -> admin.cluster().offerWrites(offered));
    }

    /**
     * Converts a node status reported by one shard to the cluster-wide form. A node has one port per shard, and the
     * cluster-wide form identifies the node by the metadata shard's port.
     */
    private NodeStatus inShard(NodeStatus node, ShardHandle shard) {
        int colon = node.address().lastIndexOf(':') + 1;
        int port = Integer.parseInt(node.address().substring(colon)) - shard.number() * portsApart;
        List<String> name = List.of(shard.brokerName());
        return new NodeStatus(
                node.address().substring(0, colon) + port,
                node.role(),
                node.behind(),
                node.logBytes(),
                node.problem(),
                node.role().equals("copies") ? List.of() : name,
                node.role().equals("leader") ? name : List.of(),
                node.zone(),
                node.version(),
                node.diskBytes(),
                node.diskFreeBytes());
    }
}
