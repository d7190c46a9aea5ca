package io.ternmq.kafka.admin;

import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.kafka.api.DeleteRecordsApi;
import io.ternmq.kafka.api.DeleteRecordsApi.Partition;
import io.ternmq.kafka.api.DeleteRecordsApi.PartitionResult;
import io.ternmq.kafka.api.DeleteRecordsApi.Request;
import io.ternmq.kafka.api.DeleteRecordsApi.Response;
import io.ternmq.kafka.api.DeleteRecordsApi.TopicResult;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Deletes the oldest records of partitions. Kafka Streams asks for that regularly, so a topic's partitions in one shard
 * share a write and an audit entry. If that fails, each partition is tried alone, to find its own result.
 */
final class DeleteRecordsHandler implements ApiHandler<Request, Response> {
    private final PartRunner runner;
    private final KafkaTopics topics;

    DeleteRecordsHandler(PartRunner runner, KafkaTopics topics) {
        this.runner = runner;
        this.topics = topics;
    }

    /** @param partitions all in one shard */
    private record Part(String topic, List<Partition> partitions) {}

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        List<Part> parts = request.topics().stream().flatMap(this::byShard).toList();
        run(exchange, parts, new LinkedHashMap<>());
    }

    private Stream<Part> byShard(DeleteRecordsApi.Topic wanted) {
        TopicPartitions topic = topics.find(wanted.name());
        return wanted.partitions().stream()
                .collect(Collectors.groupingBy(each ->
                        topic != null && topic.has(each.partitionIndex()) ? topic.shard(each.partitionIndex()) : -1))
                .values()
                .stream()
                .map(partitions -> new Part(wanted.name(), partitions));
    }

    private void run(KafkaExchange<Response> exchange, List<Part> parts, Map<String, List<PartitionResult>> done) {
        runner.run(
                exchange.connection(),
                parts,
                this::delete,
                KafkaError.OFFSET_OUT_OF_RANGE,
                DeleteRecordsHandler::failed,
                results -> {
                    List<Part> singles = new ArrayList<>();
                    for (int i = 0; i < parts.size(); i++) {
                        Part part = parts.get(i);
                        done.computeIfAbsent(part.topic, absent -> new ArrayList<>())
                                .addAll(results.get(i));
                        if (results.get(i).isEmpty()) {
                            part.partitions.forEach(partition -> singles.add(new Part(part.topic, List.of(partition))));
                        }
                    }
                    if (singles.isEmpty()) {
                        exchange.respond(new Response(
                                0,
                                done.entrySet().stream()
                                        .map(topic -> new TopicResult(topic.getKey(), topic.getValue()))
                                        .toList()));
                    } else {
                        run(exchange, singles, done);
                    }
                });
    }

    /** Returns no result for several partitions, since the failure may concern only one. */
    private static List<PartitionResult> failed(Part part, AdminRejection rejection) {
        return part.partitions.size() > 1
                ? List.of()
                : List.of(new PartitionResult(part.partitions.get(0).partitionIndex(), -1, rejection.error()));
    }

    private List<PartitionResult> delete(ServerAdmin admin, AdminCaller caller, Part part) {
        String name = NameEscaping.escape(part.topic);
        List<Integer> numbers =
                part.partitions.stream().map(Partition::partitionIndex).toList();
        int any = numbers.get(0);
        caller.principal().requireViewTopic(name);
        TopicPartitions topic = topics.find(name);
        if (topic == null
                || !numbers.stream().allMatch(number -> topic.has(number) && topic.shard(number) == topic.shard(any))
                || topic.shard(any) >= admin.shards().size()) {
            throw RejectedException.unknownTopic(name);
        }
        TopicAdmin shard = admin.shard(admin.shards().get(topic.shard(any))).topics();
        if (Names.isInternalTopic(name)
                || !CleanupPolicy.of(shard.settings(name).attributes()).deletes()) {
            throw new AdminRejection(KafkaError.POLICY_VIOLATION, "the topic is compacted or internal");
        }
        List<Long> offsets = part.partitions.stream().map(Partition::offset).toList();
        List<Long> firsts =
                shard.purgePartitions(name, numbers.stream().map(topic::queue).toList(), offsets);
        return IntStream.range(0, numbers.size())
                .mapToObj(i -> new PartitionResult(numbers.get(i), firsts.get(i), KafkaError.NONE))
                .toList();
    }
}
