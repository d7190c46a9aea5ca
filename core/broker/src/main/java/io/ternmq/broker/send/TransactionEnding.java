package io.ternmq.broker.send;

import io.ternmq.broker.core.Arrivals;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.transaction.CommitGuard;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.Transactions;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends one transaction. Only the shard thread can tell a half message's topic and id. If other shards must be asked for
 * that id, the first command therefore changes nothing, and a second one commits.
 */
final class TransactionEnding implements CommitGuard {

    private final Transactions transactions;
    private final DuplicateLookup duplicates;
    private final Supplier<Arrivals> arrivals;
    private final Client client;
    private final TransactionEnd end;
    private final @Nullable Predicate<String> mayDecide;
    private final Callback<TransactionEnd> callback;

    /** Set on the shard thread, before the first command completes. */
    private @Nullable Deferred deferred;

    /** The originals in other shards, once they have responded. */
    private @Nullable Set<MessageId> originals;

    private int destination = -1;
    private long forwardOffset;

    private record Deferred(String topic, MessageId id) {}

    TransactionEnding(
            Transactions transactions,
            DuplicateLookup duplicates,
            Supplier<Arrivals> arrivals,
            Client client,
            TransactionEnd end,
            Callback<TransactionEnd> callback) {
        Principal principal = client.principal();
        this.transactions = transactions;
        this.duplicates = duplicates;
        this.arrivals = arrivals;
        this.client = client;
        this.end = end;
        this.mayDecide = principal.mayUseAll() ? null : principal::maySend;
        this.callback = callback;
    }

    void start() {
        client.submit(
                transactions.end(end, mayDecide, this, new LoopCallback<>(client, callback.after(this::onResult))),
                callback);
    }

    @Override
    public Action beforeCommit(Topic topic, MessageId id) {
        if (originals != null) {
            return originals.contains(id) ? Action.SKIP : Action.STORE;
        }
        if (!duplicates.isNeeded(client, topic)) {
            return Action.STORE;
        }
        deferred = new Deferred(topic.name(), id);
        return Action.DEFER;
    }

    @Override
    public void onForwarding(int shard, long offset) {
        destination = shard;
        forwardOffset = offset;
    }

    private void onResult(TransactionEnd result) {
        if (destination >= 0) { // the producer's next message must not overtake this one
            arrivals.get()
                    .await(client, destination, forwardOffset, callback.after(stored -> callback.onSuccess(result)));
        } else if (deferred == null || originals != null) {
            callback.onSuccess(result);
        } else {
            duplicates.find(client, deferred.topic, List.of(deferred.id), 0, callback.after(found -> {
                originals = found.keySet();
                start();
            }));
        }
    }
}
