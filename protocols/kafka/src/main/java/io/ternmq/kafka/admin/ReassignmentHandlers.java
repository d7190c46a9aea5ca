package io.ternmq.kafka.admin;

import io.ternmq.kafka.api.AlterPartitionReassignmentsApi;
import io.ternmq.kafka.api.AlterPartitionReassignmentsApi.Result;
import io.ternmq.kafka.api.AlterPartitionReassignmentsApi.TopicResult;
import io.ternmq.kafka.api.ListPartitionReassignmentsApi;
import io.ternmq.kafka.api.ListPartitionReassignmentsApi.Partition;
import io.ternmq.kafka.api.ListPartitionReassignmentsApi.Topic;
import io.ternmq.kafka.api.ListPartitionReassignmentsApi.WantedTopic;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.MalformedRequestException;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.discovery.ListenerDirectory.Move;
import io.ternmq.node.discovery.ListenerDirectory.Quorum;
import io.ternmq.node.messaging.TopicPartitions;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the cluster's moves of replicas, and rejects those of clients, because replicas belong to shards. Terraform's
 * provider needs both APIs: without them, it deletes and creates a topic whose replication factor differs.
 */
record ReassignmentHandlers(KafkaTopics topics, KafkaBrokers brokers) {

    void list(
            ListPartitionReassignmentsApi.Request request,
            KafkaExchange<ListPartitionReassignmentsApi.Response> exchange) {
        Quorum quorum = brokers.quorum();
        if (quorum == null) {
            exchange.respond(new ListPartitionReassignmentsApi.Response(
                    0, KafkaError.NOT_CONTROLLER, "the metadata shard has no leader", List.of()));
            return;
        }
        Move move = quorum.move();
        var wanted = PartitionSelection.of(request.topics(), WantedTopic::name, WantedTopic::partitionIndexes);
        exchange.respond(new ListPartitionReassignmentsApi.Response(
                0, KafkaError.NONE, null, move == null ? List.of() : moving(exchange.connection(), move, wanted)));
    }

    private List<Topic> moving(KafkaConnection client, Move move, PartitionSelection wanted) {
        if (move.shard() >= topics.directory().shardCount()) {
            return List.of();
        }
        List<Integer> replicas = Stream.of(
                        brokers.replicas(client, move.shard()).all(), move.added(), move.removed())
                .flatMap(List::stream)
                .distinct()
                .toList();
        return topics.directory().all().stream()
                .filter(topic -> client.principal().mayViewTopic(topic.name()))
                .map(topic -> new Topic(
                        KafkaTopics.kafkaName(topic),
                        wanted.in(topic)
                                .filter(number -> topic.shard(number) == move.shard())
                                .mapToObj(number -> new Partition(number, replicas, move.added(), move.removed()))
                                .toList()))
                .filter(topic -> !topic.partitions().isEmpty())
                .toList();
    }

    void alter(
            AlterPartitionReassignmentsApi.Request request,
            KafkaExchange<AlterPartitionReassignmentsApi.Response> exchange) {
        int parts = request.topics().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
        if (parts > PartRunner.PARTS_MAX) {
            throw new MalformedRequestException("parts of an admin request", parts, "at most " + PartRunner.PARTS_MAX);
        }
        List<TopicResult> results = request.topics().stream()
                .map(topic -> new TopicResult(
                        topic.name(),
                        topic.partitions().stream()
                                .map(each -> check(
                                        exchange.connection(), topic.name(), each.partitionIndex(), each.replicas()))
                                .toList()))
                .toList();
        exchange.respond(new AlterPartitionReassignmentsApi.Response(0, KafkaError.NONE, null, results));
    }

    /** @param wanted null to cancel a reassignment */
    private Result check(KafkaConnection client, String name, int partition, @Nullable List<Integer> wanted) {
        TopicPartitions topic = topics.find(name);
        KafkaError error = topics.check(client, name, topic, partition);
        if (topic == null || (error != KafkaError.NONE && error != KafkaError.NOT_LEADER_OR_FOLLOWER)) {
            return new Result(partition, error, null);
        }
        if (wanted == null) {
            return new Result(
                    partition,
                    KafkaError.NO_REASSIGNMENT_IN_PROGRESS,
                    "only the cluster moves replicas, and its moves cannot be cancelled");
        }
        List<Integer> current = brokers.replicas(client, topic.shard(partition)).all();
        if (wanted.size() == current.size() && wanted.containsAll(current)) {
            return new Result(partition, KafkaError.NONE, null);
        }
        var rejection = new AdminRejection(
                KafkaError.INVALID_REPLICA_ASSIGNMENT,
                "replicas: " + wanted + " (expected: " + current
                        + "); 'tern cluster set-replicas' sets the replication factor of all topics");
        return new Result(partition, rejection.error(), rejection.getMessage());
    }
}
