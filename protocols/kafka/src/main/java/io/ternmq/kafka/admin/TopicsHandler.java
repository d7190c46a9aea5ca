package io.ternmq.kafka.admin;

import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.kafka.api.CreatePartitionsApi;
import io.ternmq.kafka.api.DeleteTopicsApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.request.RejectedException;
import java.util.UUID;
import java.util.stream.Stream;

/** Deletes topics, and adds partitions to them. */
final class TopicsHandler {
    static final UUID NO_ID = new UUID(0, 0);

    private final PartRunner runner;
    private final KafkaTopics topics;

    TopicsHandler(PartRunner runner, KafkaTopics topics) {
        this.runner = runner;
        this.topics = topics;
    }

    void delete(DeleteTopicsApi.Request request, KafkaExchange<DeleteTopicsApi.Response> exchange) {
        runner.run(
                exchange.connection(),
                Stream.concat(
                                request.topics().stream(),
                                request.topicNames().stream().map(name -> new DeleteTopicsApi.Topic(name, NO_ID)))
                        .toList(),
                this::delete,
                KafkaError.INVALID_REQUEST,
                (topic, rejection) -> new DeleteTopicsApi.Result(
                        topic.name(), topic.topicId(), rejection.error(), rejection.getMessage()),
                results -> exchange.respond(new DeleteTopicsApi.Response(0, results)));
    }

    private DeleteTopicsApi.Result delete(ServerAdmin admin, AdminCaller caller, DeleteTopicsApi.Topic wanted) {
        String name = wanted.name();
        if ((name == null) == wanted.topicId().equals(NO_ID)) {
            throw new AdminRejection(KafkaError.INVALID_REQUEST, "topic: " + wanted + " (expected: a name or an id)");
        }
        TopicPartitions known = name == null ? topics.directory().find(wanted.topicId()) : topics.find(name);
        if (name == null) {
            if (known == null) {
                throw new AdminRejection(KafkaError.UNKNOWN_TOPIC_ID, "no topic has this id");
            }
            if (!caller.principal().mayViewTopic(known.name())) {
                throw new AdminRejection(KafkaError.TOPIC_AUTHORIZATION_FAILED, "the user may not manage this topic");
            }
            name = KafkaTopics.kafkaName(known);
        }
        if (!admin.topics().remove(NameEscaping.escape(name))) {
            throw RejectedException.unknownTopic(name);
        }
        UUID id = known == null ? NO_ID : known.id();
        LocalView.await(() -> topics.directory().find(id) == null);
        return new DeleteTopicsApi.Result(name, id, KafkaError.NONE, null);
    }

    void createPartitions(CreatePartitionsApi.Request request, KafkaExchange<CreatePartitionsApi.Response> exchange) {
        runner.run(
                exchange.connection(),
                request.topics(),
                (admin, caller, topic) -> {
                    if (topic.assignments() != null && !topic.assignments().isEmpty()) {
                        throw assignmentsRejected();
                    }
                    String name = NameEscaping.escape(topic.name());
                    // Kafka's clients count retired partitions too.
                    if (request.validateOnly() || hasPartitions(name, topic.count())) {
                        caller.principal().requireManageTopic(name);
                        checkGrowth(name, topic.count());
                    } else {
                        var _ = admin.topics().growToTotal(name, topic.count());
                        LocalView.await(() -> hasPartitions(name, topic.count()));
                    }
                    return new CreatePartitionsApi.Result(topic.name(), KafkaError.NONE, null);
                },
                KafkaError.INVALID_PARTITIONS,
                (topic, rejection) ->
                        new CreatePartitionsApi.Result(topic.name(), rejection.error(), rejection.getMessage()),
                results -> exchange.respond(new CreatePartitionsApi.Response(0, results)));
    }

    private void checkGrowth(String name, int total) {
        TopicPartitions topic = topics.find(name);
        if (topic == null) {
            throw RejectedException.unknownTopic(name);
        }
        topics.directory().checkGrowth(topic, total);
    }

    private boolean hasPartitions(String name, int count) {
        TopicPartitions topic = topics.find(name);
        return topic != null && topic.count() >= count;
    }

    static AdminRejection assignmentsRejected() {
        return new AdminRejection(
                KafkaError.INVALID_REPLICA_ASSIGNMENT,
                "replica assignment: given (expected: none, since TernMQ places the replicas)");
    }
}
