package io.ternmq.node.permit;

import io.ternmq.node.LocalShard;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.permit.CensusLedger;
import io.ternmq.protocol.permit.PermitGrant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** The ledgers of all groups with limits, for one leadership of the metadata shard. Each is guarded by its monitor. */
final class GroupLedgers {
    static final PerShard<GroupLedgers> OF_LEADER = new PerShard<>(GroupLedgers::new);

    private final LocalShard leader;
    private final long sinceMs;
    private final Map<String, CensusLedger> ledgers = new ConcurrentHashMap<>();

    private GroupLedgers(LocalShard leader) {
        this.leader = leader;
        this.sinceMs = leader.clock().time();
    }

    PermitGrant exchange(ExchangePermits request) {
        if (!ledgers.containsKey(request.group())) {
            ledgers.keySet()
                    .removeIf(
                            group -> leader.node().router().metadata().catalog().group(group) == null);
        }
        CensusLedger ledger = ledgers.computeIfAbsent(request.group(), group -> new CensusLedger(sinceMs));
        synchronized (ledger) {
            long nowMs = leader.clock().time();
            if (ledger.needsCensus(request.censusId(), request.shardCount(), nowMs)) {
                announce(request.group(), ledger);
            }
            return ledger.exchange(request.holder(), request.censusId(), request.shardCount(), request.report(), nowMs);
        }
    }

    private void announce(String group, CensusLedger ledger) {
        List<ShardHandle> shards = leader.node().router().shards();
        var request = new AnnounceCensus(group, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        ledger.beginCensus(request.censusId(), shards.size());
        CompletableFuture<String> failure = CompletableFuture.completedFuture("");
        for (ShardHandle shard : shards) {
            failure = failure.thenCombine(announceTo(shard, request), (first, next) -> first.isEmpty() ? next : first);
        }
        var _ = failure.thenAccept(reason -> {
            synchronized (ledger) {
                ledger.onAnnounced(reason, leader.clock().time());
            }
        });
    }

    /** Completes with the reason of a failure, or with an empty string. */
    private CompletableFuture<String> announceTo(ShardHandle shard, AnnounceCensus request) {
        return PermitTransport.call(leader.node(), shard, request)
                .thenApply(
                        hasJoined -> hasJoined ? "" : "shard " + shard.number() + " does not have the group's limits")
                .exceptionally(failure -> "shard " + shard.number() + " does not respond, so its leases are unknown");
    }
}
