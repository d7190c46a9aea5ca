package io.ternmq.kafka.transaction;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.transaction.CoordinatedTransactions;
import io.ternmq.coordinator.transaction.ReadProducers;
import io.ternmq.coordinator.transaction.ReadProducers.ActiveProducer;
import io.ternmq.kafka.api.DescribeProducersApi.Described;
import io.ternmq.kafka.api.DescribeProducersApi.PartitionResult;
import io.ternmq.kafka.api.DescribeProducersApi.Request;
import io.ternmq.kafka.api.DescribeProducersApi.Response;
import io.ternmq.kafka.api.DescribeProducersApi.TopicResult;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.connection.PartialResults;
import io.ternmq.kafka.group.GroupReplies;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Lists the producers of partitions, with one call for each topic and shard. */
final class DescribeProducersHandler implements ApiHandler<Request, Response> {
    private final CoordinatedTransactions transactions;
    private final KafkaTopics topics;

    DescribeProducersHandler(CoordinatedTransactions transactions, KafkaTopics topics) {
        this.transactions = transactions;
        this.topics = topics;
    }

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        Map<String, Set<Integer>> wanted = new LinkedHashMap<>();
        request.topics()
                .forEach(topic -> wanted.computeIfAbsent(topic.name(), name -> new LinkedHashSet<>())
                        .addAll(topic.partitionIndexes()));
        GroupReplies.<Map.Entry<String, Set<Integer>>, TopicResult>inTurn(
                exchange.connection(),
                wanted.entrySet(),
                (topic, result) -> describe(exchange.connection(), topic.getKey(), topic.getValue(), result),
                all -> exchange.respond(new Response(0, all)));
    }

    private void describe(KafkaConnection client, String name, Set<Integer> partitions, Consumer<TopicResult> result) {
        TopicPartitions topic = topics.find(name);
        boolean isPermitted = ReadProducers.isPermitted(client.principal(), NameEscaping.escape(name));
        var results = new PartialResults();
        List<PartitionResult> described = new ArrayList<>();
        Map<Integer, Map<Integer, Consumer<PartitionResult>>> byShard = new HashMap<>();
        for (int partition : partitions) {
            KafkaError error =
                    isPermitted ? topics.check(client, name, topic, partition) : KafkaError.TOPIC_AUTHORIZATION_FAILED;
            if (topic == null || error != KafkaError.NONE) {
                described.add(new PartitionResult(partition, error, null, List.of()));
            } else {
                byShard.computeIfAbsent(topic.shard(partition), shard -> new HashMap<>())
                        .put(partition, results.reserve(described));
            }
        }
        byShard.forEach((shard, waiting) -> read(client, Objects.requireNonNull(topic), shard, waiting));
        results.whenComplete(() -> result.accept(new TopicResult(name, described)));
    }

    private void read(
            KafkaConnection client, TopicPartitions topic, int shard, Map<Integer, Consumer<PartitionResult>> waiting) {
        var request = new ReadProducers(
                topic.name(), waiting.keySet().stream().map(topic::queue).collect(Collectors.toSet()));
        transactions.readProducers(
                client,
                shard,
                request,
                Callback.of(
                        found -> {
                            Map<Integer, List<Described>> byQueue = found.stream()
                                    .collect(Collectors.groupingBy(
                                            ActiveProducer::queueId,
                                            Collectors.mapping(
                                                    DescribeProducersHandler::described, Collectors.toList())));
                            waiting.forEach((partition, result) -> result.accept(new PartitionResult(
                                    partition,
                                    KafkaError.NONE,
                                    null,
                                    byQueue.getOrDefault(topic.queue(partition), List.of()))));
                        },
                        failure -> waiting.forEach((partition, result) -> result.accept(new PartitionResult(
                                partition, KafkaError.ofRead(failure.errorCode()), failure.detail(), List.of())))));
    }

    private static Described described(ActiveProducer active) {
        return new Described(
                active.producer().id(),
                active.producer().epoch(),
                active.lastSequence(),
                active.lastWriteMs(),
                -1,
                active.transactionOffset());
    }
}
