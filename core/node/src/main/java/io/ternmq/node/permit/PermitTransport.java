package io.ternmq.node.permit;

import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.permit.PermitGrant;
import io.ternmq.protocol.permit.PermitReport;
import io.ternmq.shard.Shard;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.permit.PermitLender;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends one shard's reports to the leader of the metadata shard.
 *
 * @param knowsAllShards false while a starting node may count too few shards
 */
public record PermitTransport(Node node, Shard shard, int number, BooleanSupplier knowsAllShards)
        implements PermitLender {

    private static final long TIMEOUT_MS = 3_000;

    /** Registers the requests that other nodes may send to this node. */
    public static void register(Node node) {
        node.register(ExchangePermits.class, AnnounceCensus.class);
    }

    /** Lets the keys' buckets fill from now on. Call when the metadata shard gets its leader, or its first peer. */
    public static void beginLending(LocalShard metadata) {
        if (metadata.node().router().count() > 1) {
            var _ = GroupLedgers.OF_LEADER.of(metadata);
        }
    }

    @Override
    public boolean isShared() {
        return !knowsAllShards.getAsBoolean() || node.router().count() > 1;
    }

    @Override
    public void exchange(String group, long censusId, PermitReport report, Consumer<PermitGrant> response) {
        if (!knowsAllShards.getAsBoolean()) {
            response.accept(PermitGrant.rejected("this node does not know all shards yet"));
            return;
        }
        var request = new ExchangePermits(group, number, node.router().count(), censusId, report);
        var _ = call(node, node.router().metadata(), request)
                .exceptionally(failure -> PermitGrant.rejected("shard 0, which lends them, does not respond"))
                .thenAccept(response)
                .thenRun(this::wake);
    }

    private void wake() {
        boolean _ = shard.submit(new InternalCommand(decision -> {})); // a shard with a full mailbox is awake
    }

    static <R> CompletableFuture<R> call(Node node, ShardHandle to, ShardRequest<R> request) {
        CompletableFuture<R> call = node.callAsync(to, node.internalCaller(), request);
        return call.copy()
                .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .whenComplete((result, failure) -> call.cancel(false));
    }
}
