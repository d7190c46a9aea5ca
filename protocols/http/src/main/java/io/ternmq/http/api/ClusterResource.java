package io.ternmq.http.api;

import io.ternmq.admin.ClusterAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/** REST resource for cluster nodes and for draining the server. */
public final class ClusterResource {
    private static final String NODES = HttpCall.BASE + "/cluster/nodes";
    private static final String NODE = NODES + "/{node}";
    private static final String SHARDS = HttpCall.BASE + "/cluster/shards";
    private static final String REPLICAS = HttpCall.BASE + "/cluster/replicas";
    private static final String UPGRADE = HttpCall.BASE + "/cluster/upgrade";
    private static final String WRITES = HttpCall.BASE + "/server/writes";

    private ClusterResource() {}

    /** Whether the server advertises its topics to producers as writable. */
    public record Writes(boolean offered) {}

    /** The number of nodes that store each shard. */
    public record ReplicasPerShard(int count) {}

    /** The feature level to finalize. */
    public record FinalLevel(int level) {}

    /** The number of shards. */
    public record Shards(int count) {}

    public static List<Operation> operations(IntSupplier shardCount) {
        return List.of(
                Operation.get(NODES, "Lists the cluster's nodes; empty for a standalone server.")
                        .responds(
                                ResponseSchema.list(ClusterAdmin.NodeStatus.class),
                                call -> call.respondSlowly(
                                        admin -> Map.of("items", admin.cluster().nodes())))
                        .perShard(),
                Operation.post(
                                NODE + "/lead",
                                "Transfers leadership to a node. Responds before the transfer, which closes all "
                                        + "connections; poll the node list to see the new leader.")
                        .audited()
                        .responds(
                                ClusterAdmin.NodeStatus.class,
                                call -> call.execute(
                                        admin -> admin.cluster().transferLeadership(call.path("node")),
                                        node -> call.json(202, node))),
                Operation.delete(NODE, "Removes a node from the cluster permanently. Stop the node first.")
                        .audited()
                        .returnsNothing((call, admin) -> admin.cluster().removeNode(call.path("node"))),
                Operation.get(SHARDS, "Returns the number of shards.")
                        .returns(Shards.class, (call, admin) -> new Shards(shardCount.getAsInt())),
                Operation.put(
                                SHARDS,
                                "Adds a shard, and responds once new topics use it. "
                                        + "The count is one more than the current one; repeating the request adds nothing.")
                        .accepts(Shards.class)
                        .audited()
                        .responds(Shards.class, ClusterResource::addShard),
                Operation.put(
                                REPLICAS,
                                "Sets the number of nodes that store each shard. The replicas then move one at a time.")
                        .accepts(ReplicasPerShard.class)
                        .audited()
                        .responds(ReplicasPerShard.class, ClusterResource::setReplicas),
                Operation.get(UPGRADE, "Returns the feature level, and the newest one that the server supports.")
                        .returns(
                                ClusterAdmin.UpgradeStatus.class,
                                (call, admin) -> admin.cluster().upgradeStatus()),
                Operation.put(
                                UPGRADE,
                                "Finalizes an upgrade by raising the feature level. The previous version cannot open "
                                        + "the data afterwards. All nodes must be running.")
                        .accepts(FinalLevel.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(ClusterAdmin.UpgradeStatus.class, ClusterResource::finalizeUpgrade),
                Operation.get(WRITES, "Returns whether the server's topics are advertised to producers.")
                        .returns(
                                Writes.class,
                                (call, admin) -> new Writes(admin.cluster().offersWrites())),
                Operation.put(
                                WRITES,
                                "Drains the server by withdrawing all topics from RocketMQ producers within 30 seconds, "
                                        + "or advertises them again. A restart also advertises them.")
                        .accepts(Writes.class)
                        .audited()
                        .responds(Writes.class, ClusterResource::setWrites)
                        .perShard());
    }

    private static void finalizeUpgrade(HttpCall call) {
        FinalLevel requested = call.body(FinalLevel.class);
        call.respond(admin -> {
            var _ = admin.cluster().finalizeUpgrade(requested.level);
            return admin.cluster().upgradeStatus();
        });
    }

    private static void setWrites(HttpCall call) {
        Writes requested = call.body(Writes.class);
        call.respond(admin -> {
            admin.cluster().offerWrites(requested.offered);
            return requested;
        });
    }

    private static void addShard(HttpCall call) {
        Shards requested = call.body(Shards.class);
        call.respond(admin -> {
            var _ = admin.cluster().addShard(requested.count);
            return requested;
        });
    }

    private static void setReplicas(HttpCall call) {
        ReplicasPerShard requested = call.body(ReplicasPerShard.class);
        call.respond(admin -> {
            var _ = admin.cluster().setReplicas(requested.count);
            return requested;
        });
    }
}
