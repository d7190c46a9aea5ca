package io.ternmq.kafka.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.kafka.api.CreateTopicsApi.CreatedConfig;
import io.ternmq.kafka.api.CreateTopicsApi.NewTopic;
import io.ternmq.kafka.api.CreateTopicsApi.Request;
import io.ternmq.kafka.api.CreateTopicsApi.Response;
import io.ternmq.kafka.api.CreateTopicsApi.Result;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Creates topics with exactly the requested number of partitions. */
final class CreateTopicsHandler implements ApiHandler<Request, Response> {
    private static final int DEFAULT = -1;

    private final PartRunner runner;
    private final KafkaTopics topics;
    private final TopicConfigs configs;
    private final int newTopicPartitions;

    CreateTopicsHandler(PartRunner runner, KafkaTopics topics, TopicConfigs configs, int newTopicPartitions) {
        this.runner = runner;
        this.topics = topics;
        this.configs = configs;
        this.newTopicPartitions = newTopicPartitions;
    }

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        runner.run(
                exchange.connection(),
                request.topics(),
                (admin, caller, topic) -> create(admin, caller, topic, request.validateOnly()),
                KafkaError.INVALID_REQUEST,
                (topic, rejection) -> new Result(
                        topic.name(),
                        TopicsHandler.NO_ID,
                        rejection.error(),
                        rejection.getMessage(),
                        -1,
                        (short) -1,
                        List.of()),
                results -> exchange.respond(new Response(0, results)));
    }

    private Result create(ServerAdmin admin, AdminCaller caller, NewTopic topic, boolean validateOnly) {
        String name = NameEscaping.escape(topic.name());
        int partitions = topic.numPartitions() == DEFAULT ? newTopicPartitions : topic.numPartitions();
        AdminRejection.check(KafkaError.INVALID_TOPIC_EXCEPTION, () -> Names.checkTopic(name));
        // Applications declare their topics at every start, also those that may only use them.
        requireAbsent(admin, name);
        check(topic, name, partitions);
        Map<String, String> values = new HashMap<>();
        topic.configs()
                .forEach(config -> values.put(config.name(), ConfigsHandler.required(config.name(), config.value())));
        TopicConfigs.Wanted wanted = configs.attributes(values);
        List<CreatedConfig> described = configs.entries(wanted.attributes()).stream()
                .map(entry ->
                        new CreatedConfig(entry.name(), entry.value(), entry.isReadOnly(), entry.source().code, false))
                .toList();
        UUID id = TopicsHandler.NO_ID;
        if (validateOnly) {
            caller.principal().requireCreateTopic(name);
        } else {
            id = store(admin, name, partitions, wanted.attributes());
        }
        List<String> ignored = new ArrayList<>(wanted.ignored());
        if (topic.replicationFactor() > configs.replicationFactor()) {
            ignored.add("the replication factor (the server decides how many nodes store a partition)");
        }
        String message = IgnoredSettings.report(topic.name(), ignored, validateOnly);
        return new Result(
                topic.name(), id, KafkaError.NONE, message, partitions, configs.replicationFactor(), described);
    }

    private static void check(NewTopic topic, String name, int partitions) {
        if (!Names.isShardedTopic(name) || Names.isInternalTopic(name)) {
            throw new AdminRejection(
                    KafkaError.INVALID_TOPIC_EXCEPTION,
                    "topic: " + topic.name() + " (expected: a name that is not reserved)");
        }
        if (!topic.assignments().isEmpty()) {
            throw TopicsHandler.assignmentsRejected();
        }
        if (topic.replicationFactor() < 1 && topic.replicationFactor() != DEFAULT) {
            throw new AdminRejection(
                    KafkaError.INVALID_REPLICATION_FACTOR,
                    "replication factor: " + topic.replicationFactor() + " (expected: -1, or 1 or more)");
        }
        AdminRejection.check(KafkaError.INVALID_PARTITIONS, () -> PartitionMap.checkTotal(partitions));
    }

    private UUID store(ServerAdmin admin, String name, int partitions, Map<String, String> attributes) {
        try {
            var _ = admin.topics()
                    .createWithTotal(name, partitions, new TopicAdmin.Change(null, null, null, null, null, attributes));
        } catch (AdminException rejection) {
            if (rejection.kind() == AdminException.Kind.INVALID) {
                requireAbsent(admin, name);
            }
            throw rejection;
        }
        LocalView.await(() -> topics.find(name) != null);
        TopicPartitions created = topics.find(name);
        return created == null ? TopicsHandler.NO_ID : created.id();
    }

    /** Asks the metadata shard, because another shard may still have a deleted topic. */
    private static void requireAbsent(ServerAdmin admin, String name) {
        TopicAdmin metadata = admin.shard(admin.shards().get(0)).topics();
        if (AdminException.ifFound(() -> metadata.settings(name)).isPresent()) {
            throw new AdminRejection(
                    KafkaError.TOPIC_ALREADY_EXISTS, "the topic '" + NameEscaping.unescape(name) + "' already exists");
        }
    }
}
