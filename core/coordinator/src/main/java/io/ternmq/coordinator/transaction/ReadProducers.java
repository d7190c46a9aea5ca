package io.ternmq.coordinator.transaction;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.record.ProducerBatchStored;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lists the idempotent and transactional producers that a shard knows in some queues of a topic. */
public record ReadProducers(String topic, Set<Integer> queueIds)
        implements ShardRequest<List<ReadProducers.ActiveProducer>> {

    /**
     * A producer in one queue.
     *
     * @param lastSequence -1 if it has expired
     * @param transactionOffset the first offset of its open transaction; -1 if it has none in this queue
     */
    public record ActiveProducer(
            int queueId, ProducerEpoch producer, int lastSequence, long lastWriteMs, long transactionOffset) {}

    private record Key(int queueNo, long producerId) {}

    public static boolean isPermitted(Principal principal, String topic) {
        return principal.mayRead() || principal.mayReceiveWithoutGroup(topic);
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<List<ActiveProducer>> callback) {
        if (!isPermitted(client.principal(), topic)) {
            client.principal().requireRead();
        }
        client.submit(StateCommand.read(new LoopCallback<>(client, callback), this::read), callback);
    }

    private List<ActiveProducer> read(Decision decision) {
        Topic stored = decision.state().topics().get(topic);
        if (stored == null) {
            throw RejectedException.unknownTopic(topic);
        }
        Map<Integer, Integer> idByQueueNo =
                queueIds.stream().filter(stored::hasQueue).collect(Collectors.toMap(stored::queueNo, id -> id));
        Map<Key, ActiveProducer> found =
                new TreeMap<>(Comparator.comparingInt(Key::queueNo).thenComparingLong(Key::producerId));
        for (var open : decision.state().producerTransactions().all()) {
            ProducerTransaction transaction = open.transaction();
            var producer = new ProducerEpoch(transaction.producerId(), transaction.epoch());
            for (var partition : open.partitions()) {
                if (idByQueueNo.containsKey(partition.queueNo())) {
                    found.put(
                            new Key(partition.queueNo(), producer.id()),
                            new ActiveProducer(
                                    partition.queueId(), producer, -1, transaction.startMs(), partition.firstOffset()));
                }
            }
        }
        decision.state().producers().ofTopic(topic).forEach(state -> {
            ProducerBatchStored batch = state.last();
            Integer queueId = idByQueueNo.get(batch.queueNo());
            ProducerSequence sequence = batch.sequence();
            if (queueId != null) {
                found.compute(
                        new Key(batch.queueNo(), sequence.producerId()),
                        (key, open) -> new ActiveProducer(
                                queueId,
                                new ProducerEpoch(sequence.producerId(), sequence.epoch()),
                                (sequence.first() + batch.count() - 1) & Integer.MAX_VALUE,
                                state.writtenMs(),
                                open == null ? -1 : open.transactionOffset));
            }
        });
        return List.copyOf(found.values());
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
