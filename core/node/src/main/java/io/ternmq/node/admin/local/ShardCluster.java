package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ClusterAdmin;
import io.ternmq.admin.NodeReport;
import io.ternmq.broker.admin.FeatureLevelRecorder;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster as the leader of one shard sees it. Admin threads only. */
final class ShardCluster implements ClusterAdmin {
    /**
     * The delay before a leadership transfer starts. A transfer closes the leader's connections, so the audit entry
     * must be written and the response sent before it.
     */
    private static final long TRANSFER_DELAY_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(ShardCluster.class);

    private final LocalShard shard;
    private final Broker broker;

    ShardCluster(LocalShard shard) {
        this.shard = shard;
        this.broker = shard.broker();
    }

    @Override
    public List<NodeStatus> nodes() {
        return ShardAccess.await(broker.cluster().nodes());
    }

    @Override
    public NodeStatus transferLeadership(String address) {
        List<NodeStatus> nodes = nodes();
        NodeStatus target = nodes.stream()
                .filter(node -> node.address().equals(address) && !node.role().equals("silent"))
                .findFirst()
                .orElseThrow(() -> AdminException.invalid("node: " + address + " (expected: a reachable node of "
                        + nodes.stream().map(NodeStatus::address).toList() + ")"));
        if (!target.role().equals("leader")) {
            shard.node().internalCaller().callerLoop().later(TRANSFER_DELAY_MS, () -> transfer(address));
        }
        return target;
    }

    private void transfer(String address) {
        var _ = broker.cluster().transferLeadership(address).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("Leadership transfer to {} failed: {}", address, failure.getMessage());
            }
        });
    }

    @Override
    public void removeNode(String address) {
        boolean _ = ShardAccess.awaitChange(broker.cluster().remove(address).thenApply(done -> true));
    }

    @Override
    public boolean addShard(int shardCount) {
        if (shard.number() > 0) {
            throw AdminException.invalid(
                    "shard: " + shard.number() + " (expected: 0, the metadata shard, which adds shards)");
        }
        return ShardAccess.awaitChange(broker.cluster().addShard(shardCount));
    }

    @Override
    public boolean setReplicas(int replicas) {
        if (shard.number() > 0) {
            throw AdminException.invalid("shard: " + shard.number()
                    + " (expected: 0, the metadata shard, which sets the replicas of all shards)");
        }
        return ShardAccess.awaitChange(broker.cluster().setReplicas(replicas));
    }

    @Override
    public UpgradeStatus upgradeStatus() {
        return new UpgradeStatus(broker.catalog().featureLevel().number(), FeatureLevel.NEWEST.number());
    }

    @Override
    public boolean finalizeUpgrade(int level) {
        if (shard.number() > 0) {
            throw AdminException.invalid(
                    "shard: " + shard.number() + " (expected: 0, the metadata shard, which finalizes all shards)");
        }
        UpgradeStatus status = upgradeStatus();
        if (level < status.level()) {
            throw AdminException.invalid(
                    "level: " + level + " (expected: at least " + status.level() + "; a level cannot be lowered)");
        } else if (level > status.newestLevel()) {
            throw AdminException.invalid("level: " + level + " (expected: at most " + status.newestLevel()
                    + ", the newest of this version)");
        } else if (level == status.level()) {
            return false;
        }
        StandbyLevel.requireSupport(broker.catalog().table(), level, broker.timeMs());
        FeatureLevel wanted = FeatureLevel.of(level);
        var _ = ShardAccess.await(broker.cluster().requireSupport(wanted));
        LOG.info("Finalizing the upgrade to feature level {}", level);
        return FeatureLevelRecorder.raise(shard.adminExecutor(), wanted);
    }

    @Override
    public NodeReport inspect(String address) {
        return ShardAccess.await(broker.cluster().inspect(address));
    }

    @Override
    public Map<String, String> supportFiles(String address) {
        return ShardAccess.await(broker.cluster().supportFiles(address));
    }

    @Override
    public boolean offersWrites() {
        return broker.writes().isOpen();
    }

    @Override
    public void offerWrites(boolean offered) {
        if (offered) {
            broker.writes().open();
        } else {
            broker.writes().close();
        }
    }
}
