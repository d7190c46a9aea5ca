package io.ternmq.coordinator.transaction;

import io.ternmq.broker.request.Client;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupOffset;
import io.ternmq.coordinator.GroupRequest;
import io.ternmq.coordinator.LeaderBarrier;
import io.ternmq.coordinator.PendingOffsets;
import io.ternmq.coordinator.QueueOffset;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.PartitionDirectory;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Adds a group's offsets to a transaction. Confined to the client's event loop.
 *
 * <p>The member is checked before the offsets are stored, and again afterwards. A rebalance in between lets the
 * partition's next owner read the old offset without waiting for this transaction. The second check then fails, so the
 * producer aborts. After a later rebalance, the next owner finds the pending offsets.
 */
final class TransactionalOffsetCommit {
    private final TransactionCoordinator coordinator;
    private final LocalShard shard;
    private final Client client;
    private final TransactionRequest.AddOffsets request;
    private final Map<Integer, List<QueueOffset>> byShard = new TreeMap<>();
    private final Map<String, List<Integer>> partitions = new HashMap<>();

    TransactionalOffsetCommit(
            TransactionCoordinator coordinator,
            LocalShard shard,
            Client client,
            TransactionRequest.AddOffsets request) {
        this.coordinator = coordinator;
        this.shard = shard;
        this.client = client;
        this.request = request;
    }

    CompletableFuture<List<GroupError>> start(PartitionDirectory topics) {
        List<GroupError> errors = new ArrayList<>();
        for (GroupOffset offset : request.offsets()) {
            TopicPartitions topic = topics.find(offset.topic());
            GroupError error = client.principal().mayReceive(request.group())
                    ? PendingOffsets.check(client.principal(), request.group(), offset, topic)
                    : GroupError.GROUP_AUTHORIZATION_FAILED;
            errors.add(error);
            if (topic != null && error == GroupError.NONE) {
                partitions
                        .computeIfAbsent(topic.name(), name -> new ArrayList<>())
                        .add(offset.partition());
                byShard.computeIfAbsent(topic.shard(offset.partition()), number -> new ArrayList<>())
                        .add(QueueOffset.of(offset, topic.queue(offset.partition())));
            }
        }
        if (byShard.isEmpty()) {
            return CompletableFuture.completedFuture(errors);
        }
        return checkMember()
                .thenCompose(error -> error == GroupError.NONE ? store() : CompletableFuture.completedFuture(error))
                .thenApply(shared -> errors.stream()
                        .map(own -> own == GroupError.NONE ? shared : own)
                        .toList());
    }

    private CompletableFuture<GroupError> store() {
        return coordinator
                .extend(
                        client,
                        request.id(),
                        machine -> machine.add(request.producer(), Map.of(), byShard.keySet(), request.mayBegin()),
                        request.group(),
                        byShard)
                .thenComposeAsync(
                        stored -> request.generation() < 0
                                ? CompletableFuture.completedFuture(GroupError.NONE)
                                : checkMember().thenCompose(this::confirm),
                        TransactionCoordinator.loopOf(client));
    }

    private CompletableFuture<GroupError> checkMember() {
        var result = new CompletableFuture<GroupError>();
        new GroupRequest.AdmitTransactionalCommit(request.group(), request.member(), request.generation(), partitions)
                .execute(
                        shard,
                        client,
                        Callback.of(reply -> result.complete(reply.error()), result::completeExceptionally));
        return result;
    }

    /** A deposed leader would have missed the rebalance. */
    private CompletableFuture<GroupError> confirm(GroupError outcome) {
        return FutureOutcome.write(shard, decision -> {
            LeaderBarrier.append(shard, decision);
            return outcome;
        });
    }
}
