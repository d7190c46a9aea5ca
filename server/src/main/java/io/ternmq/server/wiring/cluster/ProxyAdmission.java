package io.ternmq.server.wiring.cluster;

import io.netty.channel.Channel;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.cluster.proxy.LeaderProxy;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.SharedLimit;
import io.ternmq.protocol.net.ProxyProtocol;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/**
 * Limits the connections that a follower proxies. Each port has the limit that its protocol has on the leader, so the
 * clients of one protocol cannot keep out those of another. Thread-safe.
 */
final class ProxyAdmission implements LeaderProxy.Admission {
    /** The estimated heap size of the two idle channels of a proxied connection. */
    static final int CONNECTION_BYTES = 3_500;

    private final MemoryAccount memory;
    private final IntSupplier connectionsMax;
    private final Limit limit;
    private final Map<Integer, SharedLimit> countByPortIndex = new ConcurrentHashMap<>();

    /** @param connectionsMax the current value of {@code connection.count-max} */
    ProxyAdmission(int shard, MemoryAccount memory, IntSupplier connectionsMax) {
        this.memory = memory;
        this.connectionsMax = connectionsMax;
        this.limit = memory.limits().get(LimitKind.CONNECTIONS);
        limit.measure("the proxy to the leader of shard " + shard, this::fullestPort);
    }

    private Limit.Use fullestPort() {
        return countByPortIndex.values().stream()
                .map(SharedLimit::use)
                .max(Comparator.comparingLong(Limit.Use::used))
                .orElse(new Limit.Use(0, connectionsMax.getAsInt()));
    }

    @Override
    public boolean admit(Channel client, int portIndex) {
        SharedLimit count =
                countByPortIndex.computeIfAbsent(portIndex, first -> new SharedLimit(limit, connectionsMax::getAsInt));
        Owner owner = ProxyProtocol.owner(client).party();
        if (!count.tryAdd(owner, 1)) {
            return false;
        }
        MemoryUse use = memory.lendsToConnection(CONNECTION_BYTES) ? MemoryUse.BORROWED : MemoryUse.CONNECTIONS;
        if (!memory.tryCharge(use, owner, CONNECTION_BYTES)) {
            var _ = memory.reportRejection(MemoryUse.CONNECTIONS, owner.name());
            count.remove(owner, 1);
            return false;
        }
        client.closeFuture().addListener(closed -> {
            count.remove(owner, 1);
            memory.release(use, owner, CONNECTION_BYTES);
        });
        return true;
    }
}
