package io.ternmq.kafka.admin;

import io.ternmq.kafka.api.DescribeLogDirsApi.Directory;
import io.ternmq.kafka.api.DescribeLogDirsApi.Partition;
import io.ternmq.kafka.api.DescribeLogDirsApi.Request;
import io.ternmq.kafka.api.DescribeLogDirsApi.Response;
import io.ternmq.kafka.api.DescribeLogDirsApi.Topic;
import io.ternmq.kafka.api.DescribeLogDirsApi.WantedTopic;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.connection.PartialResults;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.discovery.NodeStorage;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Reports the data directory, with the partitions of which Metadata names this broker as a replica. */
record DescribeLogDirsHandler(KafkaTopics topics, KafkaBrokers brokers, NodeStorage storage)
        implements ApiHandler<Request, Response> {

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        KafkaConnection client = exchange.connection();
        if (!client.principal().mayRead() && !client.principal().mayDescribeCluster()) {
            exchange.respond(new Response(0, KafkaError.CLUSTER_AUTHORIZATION_FAILED, List.of()));
            return;
        }
        var wanted = PartitionSelection.of(request.topics(), WantedTopic::topic, WantedTopic::partitions);
        var results = new PartialResults();
        List<Optional<Map<String, List<Long>>>> byShard = new ArrayList<>();
        for (int shard = 0; shard < topics.directory().shardCount(); shard++) {
            measure(client, shard, wanted, results.reserve(byShard));
        }
        results.whenComplete(() -> storage.volume(
                client,
                volume -> client.guard(() -> {
                    List<Topic> sizes = topics.directory().all().stream()
                            .filter(topic -> client.principal().mayViewTopic(topic.name()))
                            .map(topic -> sizes(topic, wanted, byShard))
                            .filter(topic -> !topic.partitions().isEmpty())
                            .toList();
                    var directory = new Directory(
                            KafkaError.NONE, volume.path(), sizes, volume.totalBytes(), volume.usableBytes());
                    exchange.respond(new Response(0, KafkaError.NONE, List.of(directory)));
                })));
    }

    /** A shard that fails is left out, like Kafka's offline partitions. */
    private void measure(
            KafkaConnection client,
            int shard,
            PartitionSelection wanted,
            Consumer<Optional<Map<String, List<Long>>>> result) {
        if (!brokers.replicas(client, shard).all().contains(brokers.own(client).id())) {
            result.accept(Optional.empty());
            return;
        }
        storage.queueBytes(
                client, shard, wanted.topics(), Callback.of(bytes -> result.accept(Optional.of(bytes)), failure -> {
                    client.warn("log directories", "shard " + shard + " did not report its sizes: " + failure.detail());
                    result.accept(Optional.empty());
                }));
    }

    private static Topic sizes(
            TopicPartitions topic, PartitionSelection wanted, List<Optional<Map<String, List<Long>>>> byShard) {
        List<Partition> partitions = new ArrayList<>();
        wanted.in(topic)
                .filter(number -> topic.shard(number) < byShard.size())
                .forEach(number -> byShard.get(topic.shard(number)).ifPresent(shard -> {
                    List<Long> queues = shard.getOrDefault(topic.name(), List.of());
                    int queue = topic.queue(number);
                    partitions.add(new Partition(number, queue < queues.size() ? queues.get(queue) : 0, 0, false));
                }));
        return new Topic(KafkaTopics.kafkaName(topic), partitions);
    }
}
