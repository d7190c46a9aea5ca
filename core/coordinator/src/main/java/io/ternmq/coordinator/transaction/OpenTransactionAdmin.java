package io.ternmq.coordinator.transaction;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.KafkaTransactionAdmin;
import io.ternmq.admin.common.PageSize;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.node.Caller;
import io.ternmq.node.DetachedCaller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.send.TransactionalId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lists and aborts transactions through the coordinator, which checks the principal's rights. Admin threads only. */
public record OpenTransactionAdmin(LocalShard metadata, Principal principal) implements KafkaTransactionAdmin {
    @Override
    public List<KafkaTransaction> list(String topic, int countMax) {
        PageSize.checkCount(countMax);
        principal.requireList();
        if (!topic.isEmpty()) {
            principal.requireViewTopic(topic);
        }
        boolean hasIds = ShardAccess.await(FutureOutcome.read(
                metadata, decision -> decision.state().table().count(TransactionalId.STORED) > 0));
        if (!hasIds) {
            return List.of(); // or else the alerts would start the coordinator and its timers on every server
        }
        return value(ShardAccess.await(call(new TransactionRequest.ListIds(true, "")))).values().stream()
                .filter(state ->
                        topic.isEmpty() || state.requireOpen().partitions().containsKey(topic))
                .sorted(Comparator.comparingLong(TransactionalId::startMs))
                .limit(countMax)
                .map(state -> view(state, topic))
                .toList();
    }

    private KafkaTransaction view(TransactionalId state, String topic) {
        ProducerTransaction transaction = state.requireOpen().transaction();
        List<HeldPartition> partitions = state.requireOpen().partitions().entrySet().stream()
                .filter(each -> topic.isEmpty() ? principal.mayViewTopic(each.getKey()) : topic.equals(each.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .flatMap(each ->
                        each.getValue().stream().sorted().map(number -> new HeldPartition(each.getKey(), number)))
                .toList();
        return new KafkaTransaction(
                transaction.transactionalId(),
                transaction.number(),
                Long.toString(transaction.producerId()),
                transaction.epoch(),
                state(state.phase()),
                Instant.ofEpochMilli(transaction.startMs()),
                TimeUnit.MILLISECONDS.toSeconds(Math.max(0, metadata.node().timeMs() - transaction.startMs())),
                state.timeoutMs(),
                partitions.stream().limit(PARTITIONS_MAX).toList(),
                partitions.size());
    }

    private static TransactionState state(TransactionalId.Phase phase) {
        if (phase.isCommit()) {
            return TransactionState.COMMITTING;
        }
        return phase.isAbort() ? TransactionState.ABORTING : TransactionState.ONGOING;
    }

    @Override
    public void abort(String transactionalId, long number) {
        var _ = value(ShardAccess.awaitChange(call(new TransactionRequest.ForceAbort(transactionalId, number))));
    }

    private <T> CompletableFuture<TransactionReply<T>> call(TransactionRequest<T> request) {
        Node node = metadata.node();
        Caller internal = node.internalCaller();
        var caller = new DetachedCaller("", principal, internal.address(), internal.memory(), internal.callerLoop());
        return node.callAsync(node.router().metadata(), caller, request);
    }

    private static <T> T value(TransactionReply<T> reply) {
        return switch (reply.error()) {
            case NONE -> Objects.requireNonNull(reply.value());
            case TRANSACTIONAL_ID_NOT_FOUND ->
                throw new RejectedException(ErrorCode.UNKNOWN_TRANSACTION, reply.detail());
            case TRANSACTIONAL_ID_AUTHORIZATION_FAILED ->
                throw new RejectedException(ErrorCode.NOT_PERMITTED, reply.detail());
            case COORDINATOR_NOT_AVAILABLE, CONCURRENT_TRANSACTIONS ->
                throw new AdminException(
                        AdminException.Kind.UNAVAILABLE, AdminException.SHARD_UNREACHABLE, reply.detail());
            default -> throw AdminException.invalid(reply.detail());
        };
    }
}
