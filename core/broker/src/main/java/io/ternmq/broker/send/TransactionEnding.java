package io.ternmq.broker.send;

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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ends one transaction. Only the shard thread can tell a half message's topic and id. If other shards must be asked for
 * that id, the first command therefore changes nothing, and a second one commits.
 */
final class TransactionEnding implements CommitGuard {

    private final Transactions transactions;
    private final DuplicateLookup duplicates;
    private final Client client;
    private final TransactionEnd end;
    private final @Nullable Predicate<String> mayDecide;
    private final Callback<TransactionEnd> callback;

    /** Set on the shard thread, before the first command completes. */
    private @Nullable Deferred deferred;

    private record Deferred(String topic, MessageId id) {}

    TransactionEnding(
            Transactions transactions,
            DuplicateLookup duplicates,
            Client client,
            TransactionEnd end,
            Callback<TransactionEnd> callback) {
        Principal principal = client.principal();
        this.transactions = transactions;
        this.duplicates = duplicates;
        this.client = client;
        this.end = end;
        this.mayDecide = principal.mayUseAll() ? null : principal::maySend;
        this.callback = callback;
    }

    void start() {
        submit(this, callback.after(this::onFirstResult));
    }

    @Override
    public Action beforeCommit(Topic topic, MessageId id) {
        if (!duplicates.isNeeded(client, topic)) {
            return Action.STORE;
        }
        deferred = new Deferred(topic.name(), id);
        return Action.DEFER;
    }

    private void onFirstResult(TransactionEnd result) {
        if (deferred == null) {
            callback.onSuccess(result);
            return;
        }
        duplicates.find(
                client,
                deferred.topic,
                List.of(deferred.id),
                0,
                callback.after(
                        found -> submit((topic, id) -> found.containsKey(id) ? Action.SKIP : Action.STORE, callback)));
    }

    private void submit(CommitGuard guard, Callback<TransactionEnd> next) {
        client.submit(transactions.end(end, mayDecide, guard, new LoopCallback<>(client, next)), next);
    }
}
