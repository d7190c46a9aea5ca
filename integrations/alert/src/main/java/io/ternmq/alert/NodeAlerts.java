package io.ternmq.alert;

import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.LoggedSettings;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.admin.local.ShardAlerts;

/** Runs alerts on the metadata shard's leader. */
public final class NodeAlerts {

    private NodeAlerts() {}

    public static void provide(Node node) {
        node.provide(
                ShardAlerts.class,
                shard -> new Alerts(
                        shard.identity().brokerName(),
                        new LoggedSettings(new ShardAccess(shard.broker())),
                        shard.broker().authentication(),
                        shard.broker().clock()));
    }

    /** Evaluates the rules for all shards, for as long as this node leads the metadata shard. */
    public static void start(LocalShard metadata, NodeAdmin admin) {
        Alerts alerts = (Alerts) metadata.service(ShardAlerts.class);
        metadata.service(AdminExecutor.class).schedulePeriodic(Alerts.EVERY_MS, unused -> {
            alerts.evaluate(admin.as(AdminCaller.OWNER), brokerName -> {
                ShardHandle shard = metadata.node().router().byBrokerName(brokerName);
                return shard != null && shard.isLeaderOutdated();
            });
            alerts.sendNotifications();
        });
    }
}
