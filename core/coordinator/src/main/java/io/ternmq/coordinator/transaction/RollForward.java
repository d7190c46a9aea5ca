package io.ternmq.coordinator.transaction;

import io.ternmq.node.Node;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.send.TransactionalId.Open;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends decided transactions in the shards other than the metadata shard. A success is at first only remembered, and is
 * stored with the id's next change, which saves a write. If it is lost, the next leader repeats the calls. Thread-safe.
 */
final class RollForward {
    /** How long a response waits for the shards. The decision holds without them. */
    private static final long WAIT_MS_MAX = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(RollForward.class);

    private final Node node;
    private final RateLimitedLog warnings;
    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

    private record Attempt(ProducerTransaction transaction, CompletableFuture<Boolean> succeeded) {}

    RollForward(Node node) {
        this.node = node;
        this.warnings = new RateLimitedLog(LOG, node.clock());
    }

    /** Starts the roll-forward that a durable state needs, or repeats a failed one. Shard thread only. */
    void onStored(String id, TransactionalId state) {
        if (!state.phase().isPrepared()) {
            attempts.remove(id);
            return;
        }
        Attempt attempt = find(id, state);
        if (attempt == null || !attempt.succeeded.getNow(true)) {
            attempts.put(id, start(id, state.requireOpen(), state.phase().isCommit()));
        }
    }

    private Attempt start(String id, Open open, boolean isCommit) {
        var end = new ParticipantRequest.EndInShard(open.transaction(), isCommit, open.decisionPosition());
        return new Attempt(
                open.transaction(),
                ParticipantRequest.callOthers(node, open.shards(), number -> end)
                        .handle((done, failure) -> {
                            if (failure != null) {
                                warnings.warn(
                                        "roll-forward",
                                        "Failed to end the transaction of '" + id + "' in a shard, retrying: "
                                                + TransactionReply.failed(failure)
                                                        .detail());
                            }
                            return failure == null;
                        }));
    }

    private @Nullable Attempt find(String id, TransactionalId state) {
        Attempt attempt = state.phase().isPrepared() ? attempts.get(id) : null;
        return attempt != null && attempt.transaction.equals(state.requireOpen().transaction()) ? attempt : null;
    }

    /** Returns the stored state, completed if its transaction has ended everywhere. */
    TransactionalId current(String id, TransactionalId stored) {
        Attempt attempt = find(id, stored);
        return attempt != null && attempt.succeeded.getNow(false) ? stored.completed() : stored;
    }

    /** Completes with the given state once its roll-forward has succeeded, failed or taken too long. */
    CompletableFuture<TransactionalId> await(String id, TransactionalId state) {
        Attempt attempt = find(id, state);
        if (attempt == null) {
            return CompletableFuture.completedFuture(state);
        }
        CompletableFuture<Boolean> waited = attempt.succeeded.copy();
        node.internalCaller().later(WAIT_MS_MAX, () -> waited.complete(false));
        return waited.thenApply(succeeded -> state);
    }
}
