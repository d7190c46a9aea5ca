package io.ternmq.alert;

import io.ternmq.broker.admin.LoggedSettings;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.node.LocalShard;
import io.ternmq.node.PerShard;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.admin.local.ShardAlerts;

/** Runs alerts on the metadata shard's leader. */
public final class NodeAlerts {
    private static final PerShard<Alerts> ALERTS = new PerShard<>(shard -> new Alerts(
            shard.identity().brokerName(),
            new LoggedSettings(new ShardAccess(shard.broker())),
            shard.broker().authentication(),
            shard.broker().clock(),
            metric -> true,
            shard.memory().limits()));

    private NodeAlerts() {}

    public static ShardAlerts of(LocalShard metadata) {
        return ALERTS.of(metadata);
    }

    /** Evaluates the rules for all shards, for as long as this node leads the metadata shard. */
    public static void start(LocalShard metadata, NodeAdmin admin) {
        Alerts alerts = ALERTS.of(metadata);
        metadata.adminExecutor().schedulePeriodic(Alerts.EVERY_MS, _ -> {
            alerts.evaluate(admin.as(AdminCaller.OWNER));
            alerts.sendNotifications();
        });
    }
}
