package io.ternmq.node.admin;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.Limits;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.admin.local.NodeProblems;
import io.ternmq.node.admin.merge.AllShards;
import io.ternmq.node.admin.merge.DeferredChanges;
import io.ternmq.node.admin.merge.MetadataPush;
import io.ternmq.node.admin.merge.ShardCalls;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The admin interface for one caller. Admin calls from all protocols go through this class, which authorizes and audits
 * them.
 */
final class CallerAdmin extends ForwardingAdmin implements ServerAdmin {
    private static final Set<String> DELETIONS =
            Set.of("topics.delete", "topics.remove", "groups.delete", "groups.deleteUnused", "groups.remove");

    private final ShardRouter router;
    private final AdminDispatcher dispatcher;
    private final AdminCaller caller;
    private final Limits limits;
    private final Quotas quotas;
    private final ShardCalls calls;
    private final MetadataPush push;
    private final AdminAreas merged;
    private final ShardCalls ownerCalls;
    private final AdminAreas mergedAsOwner;
    private final boolean isSharded;
    private final boolean hasMqtt;
    private final @Nullable RecordDecoder decoder;
    private final boolean hasQuotas;

    CallerAdmin(
            Node node,
            AdminDispatcher dispatcher,
            NodeProblems problems,
            AdminCaller caller,
            int portsApart,
            boolean hasMqtt,
            @Nullable RecordDecoder decoder,
            @Nullable DeferredChanges deferred) {
        this.router = node.router();
        this.dispatcher = dispatcher;
        this.caller = caller;
        this.limits = node.memory().limits();
        this.quotas = node.authentication().quotas();
        this.hasMqtt = hasMqtt;
        this.decoder = decoder;
        this.hasQuotas = node.authentication().quotas().meter() != null;
        this.push = new MetadataCoordinator(router, dispatcher);
        List<ShardHandle> shards = router.shards();
        this.isSharded = shards.size() > 1;
        this.calls = new ShardCalls(shards, (shard, call) -> dispatcher.start(shard, caller, call), push, deferred);
        this.merged = new AllShards(calls, problems, node::timeMs, portsApart);
        var owner = new AdminCaller(Principal.OWNER, caller.address(), caller.name(), caller.payer());
        this.ownerCalls = new ShardCalls(shards, (shard, call) -> dispatcher.start(shard, owner, call), push, deferred);
        this.mergedAsOwner = new AllShards(ownerCalls, problems, node::timeMs, portsApart);
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        // Even one shard can have several nodes, and each of them has problems of its own.
        return isSharded || call.operation().area().getReturnType() == MonitorAdmin.class
                ? invoke(call, merged, mergedAsOwner, null)
                : invoke(call, calls.metadata(), ownerCalls.metadata(), null);
    }

    /** @param broker names the target in the audit entry; null if the target is every shard */
    private @Nullable Object invoke(AdminCall call, AdminAreas target, AdminAreas owner, @Nullable String broker) {
        return RecordDecoder.handles(call)
                ? RecordDecoder.invoke(decoder, caller.principal(), call)
                : AdminGuard.invoke(
                        caller,
                        call,
                        target,
                        owner,
                        broker,
                        limits,
                        () -> quotas.of(caller.principal()),
                        dispatcher::audit);
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> capabilities = EnumSet.allOf(Capability.class);
        if (!hasQuotas) {
            capabilities.remove(Capability.QUOTAS);
        }
        if (!hasMqtt) {
            capabilities.remove(Capability.MQTT);
        }
        if (!dispatcher.hasKafkaTransactions()) {
            capabilities.remove(Capability.KAFKA_TRANSACTIONS);
        }
        if (decoder == null) {
            capabilities.remove(Capability.SCHEMAS);
        }
        return capabilities;
    }

    @Override
    public List<String> shards() {
        return router.shards().stream().map(ShardHandle::brokerName).toList();
    }

    @Override
    public AdminAreas shard(String broker) {
        ShardHandle shard = router.byBrokerName(broker);
        if (shard == null) {
            throw AdminException.invalid(
                    "broker: " + broker + " (expected: one of " + String.join(", ", shards()) + ")");
        }
        return new ForwardingAdmin() {
            @Override
            protected @Nullable Object invoke(AdminCall call) {
                boolean deletesEverywhere = shard.number() == 0
                        && router.count() > 1
                        && DELETIONS.contains(call.operation().name());
                if (deletesEverywhere) {
                    calls.requireReachable(router.shards());
                }
                Object result = CallerAdmin.this.invoke(
                        call, calls.of(shard), ownerCalls.of(shard), router.count() == 1 ? null : broker);
                if (deletesEverywhere) {
                    push.deletions(); // a caller that addresses shards deletes in each of them itself
                }
                return result;
            }
        };
    }

    @Override
    public List<String> missingShards() {
        return shards().stream()
                .filter(name ->
                        calls.missing().contains(name) || ownerCalls.missing().contains(name))
                .toList();
    }
}
