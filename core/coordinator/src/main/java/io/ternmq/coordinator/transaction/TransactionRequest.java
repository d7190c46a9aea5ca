package io.ternmq.coordinator.transaction;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupOffset;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.node.ServiceRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.TransactionalId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The requests to the transaction coordinator. Groups and topics have their stored names. */
public sealed interface TransactionRequest<T> extends ServiceRequest<TransactionReply<T>, TransactionCoordinator> {

    /** Authorizes and starts the request, on the client's event loop. The result may complete on any thread. */
    CompletableFuture<T> start(TransactionCoordinator coordinator, Client client);

    @Override
    default void executeOn(TransactionCoordinator coordinator, Client client, Callback<TransactionReply<T>> callback) {
        LoopReplies loop = client.replies();
        try {
            var _ = start(coordinator, client)
                    .whenComplete((value, failure) -> loop.run(() -> callback.onSuccess(
                            failure == null ? TransactionReply.of(value) : TransactionReply.failed(failure))));
        } catch (TransactionRejection rejection) {
            callback.onSuccess(TransactionReply.failed(rejection));
        }
    }

    /**
     * Gives a producer its id and epoch, after the id's open transaction has been aborted.
     *
     * @param own what the producer has been so far; null for a new one
     */
    record InitProducer(String id, @Nullable ProducerEpoch own, int timeoutMs)
            implements TransactionRequest<ProducerEpoch> {
        @Override
        public CompletableFuture<ProducerEpoch> start(TransactionCoordinator coordinator, Client client) {
            return coordinator.init(client, this);
        }
    }

    /** Checks that this is the id's current producer. */
    record VerifyProducer(String id, ProducerEpoch producer) implements TransactionRequest<Boolean> {
        @Override
        public CompletableFuture<Boolean> start(TransactionCoordinator coordinator, Client client) {
            return coordinator
                    .change(client, id, machine -> machine.verify(producer))
                    .thenApply(state -> true);
        }
    }

    /**
     * Begins a transaction unless one is ongoing, and lets the shards accept its batches.
     *
     * @param partitions by topic; the caller has checked that they exist, and that the client may send to them
     * @param shards those of the partitions
     */
    record AddPartitions(String id, ProducerEpoch producer, Map<String, Set<Integer>> partitions, Set<Integer> shards)
            implements TransactionRequest<Boolean> {
        @Override
        public CompletableFuture<Boolean> start(TransactionCoordinator coordinator, Client client) {
            return coordinator.extend(
                    client,
                    id,
                    machine -> machine.add(producer, partitions, shards, true),
                    "",
                    shards.stream().collect(Collectors.toMap(number -> number, number -> List.of())));
        }
    }

    /**
     * Adds a group's offsets to a transaction. The result has the outcome for each.
     *
     * @param mayBegin whether to begin a transaction if none is ongoing
     * @param generation the member's generation or epoch; negative for a client that is no member
     */
    record AddOffsets(
            String id,
            ProducerEpoch producer,
            boolean mayBegin,
            String group,
            MemberRef member,
            int generation,
            List<GroupOffset> offsets)
            implements TransactionRequest<List<GroupError>> {
        @Override
        public CompletableFuture<List<GroupError>> start(TransactionCoordinator coordinator, Client client) {
            return coordinator.addOffsets(client, this);
        }
    }

    /** Commits or aborts. The result is what the producer is from now on. */
    record DecideTransaction(String id, ProducerEpoch producer, boolean isCommit, boolean bumpsEpoch)
            implements TransactionRequest<ProducerEpoch> {
        @Override
        public CompletableFuture<ProducerEpoch> start(TransactionCoordinator coordinator, Client client) {
            return coordinator
                    .change(client, id, machine -> machine.end(producer, isCommit, bumpsEpoch))
                    .thenApply(TransactionalId::producer);
        }
    }

    /**
     * Aborts a transaction for an operator, and fences its producer.
     *
     * @param number {@link TransactionalId#number}, so that a later transaction is not aborted in its place
     */
    record ForceAbort(String id, long number) implements TransactionRequest<Boolean> {
        @Override
        public CompletableFuture<Boolean> start(TransactionCoordinator coordinator, Client client) {
            return coordinator.abort(client, id, number);
        }
    }

    /**
     * Lists the transactional ids that the client may see.
     *
     * @param regex matches whole ids; empty for all
     */
    record ListIds(boolean isOpenOnly, String regex) implements TransactionRequest<Map<String, TransactionalId>> {
        @Override
        public CompletableFuture<Map<String, TransactionalId>> start(
                TransactionCoordinator coordinator, Client client) {
            return coordinator.list(client, this);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    /** Describes those of the ids that exist, and that the client may see. */
    record DescribeIds(List<String> ids) implements TransactionRequest<Map<String, TransactionalId>> {
        @Override
        public CompletableFuture<Map<String, TransactionalId>> start(
                TransactionCoordinator coordinator, Client client) {
            return coordinator.describe(client, ids);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }
}
