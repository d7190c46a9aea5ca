package io.ternmq.coordinator.transaction;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.coordinator.LeaderBarrier;
import io.ternmq.coordinator.PendingOffsets;
import io.ternmq.coordinator.QueueOffset;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.participant.Participant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** The coordinator's requests to the shards that take part in a transaction. */
sealed interface ParticipantRequest<R> extends ShardRequest<R> {

    R decide(Decision decision);

    @Override
    default void execute(LocalShard shard, Client client, Callback<R> callback) {
        client.principal().requireOperator();
        client.submit(StateCommand.write(new LoopCallback<>(client, callback), this::decide), callback);
    }

    @Override
    default boolean isIdempotent() {
        return true;
    }

    /** Calls the shards at once, except for the metadata shard, whose part is in the coordinator's own command. */
    static CompletableFuture<?> callOthers(
            Node node, Set<Integer> shards, IntFunction<ParticipantRequest<Boolean>> requests) {
        return CompletableFuture.allOf(shards.stream()
                .filter(number -> number != 0)
                .map(number ->
                        node.callAsync(node.router().shard(number), node.internalCaller(), requests.apply(number)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Opens the transaction unless it is open, and adds a group's offsets to it, if there are any. */
    record BeginInShard(ProducerTransaction transaction, String group, List<QueueOffset> offsets)
            implements ParticipantRequest<Boolean> {
        @Override
        public Boolean decide(Decision decision) {
            Participant.begin(decision, transaction);
            PendingOffsets.add(decision, transaction, group, offsets);
            return true;
        }
    }

    /** The result is whether the transaction was open. */
    record EndInShard(ProducerTransaction transaction, boolean isCommit, long decisionPosition)
            implements ParticipantRequest<Boolean> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            client.principal().requireOperator();
            client.submit(
                    StateCommand.write(new LoopCallback<>(client, callback), decision -> {
                        boolean wasOpen = decide(decision);
                        if (!wasOpen && isCommit) {
                            LeaderBarrier.append(shard, decision); // it may be open at a newer leader
                        }
                        return wasOpen;
                    }),
                    callback);
        }

        @Override
        public Boolean decide(Decision decision) {
            PendingOffsets.end(decision, transaction, isCommit);
            return Participant.end(
                    decision, transaction.producerId(), transaction.number(), isCommit, decisionPosition);
        }
    }

    /** Lists the open transactions that began before that time. */
    record ListOpenInShard(long beforeMs) implements ParticipantRequest<List<ProducerTransaction>> {
        @Override
        public List<ProducerTransaction> decide(Decision decision) {
            return decision.state().producerTransactions().all().stream()
                    .map(open -> open.transaction())
                    .filter(transaction -> transaction.startMs() < beforeMs)
                    .toList();
        }
    }
}
