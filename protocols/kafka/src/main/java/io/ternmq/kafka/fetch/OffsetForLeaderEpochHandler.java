package io.ternmq.kafka.fetch;

import io.ternmq.kafka.api.OffsetForLeaderEpochApi.EpochEnd;
import io.ternmq.kafka.api.OffsetForLeaderEpochApi.Request;
import io.ternmq.kafka.api.OffsetForLeaderEpochApi.Response;
import io.ternmq.kafka.api.OffsetForLeaderEpochApi.TopicEnds;
import io.ternmq.kafka.api.OffsetForLeaderEpochApi.WantedPartition;
import io.ternmq.kafka.api.OffsetForLeaderEpochApi.WantedTopic;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.messaging.FindOffset;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tells a consumer where the epoch of its last record has ended. A consumer beyond that offset goes back to it. */
public final class OffsetForLeaderEpochHandler implements ApiHandler<Request, Response> {
    private static final int NONE = -1;

    private final Messaging messaging;
    private final KafkaTopics topics;

    public OffsetForLeaderEpochHandler(Messaging messaging, KafkaTopics topics) {
        this.messaging = messaging;
        this.topics = topics;
    }

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        KafkaConnection client = exchange.connection();
        var lookups = new SerialLookups(client);
        List<TopicEnds> found = new ArrayList<>();
        for (WantedTopic topic : request.topics()) {
            List<EpochEnd> partitions = new ArrayList<>();
            found.add(new TopicEnds(topic.topic(), partitions));
            for (WantedPartition partition : topic.partitions()) {
                lookups.add(partitions, result -> find(client, topic.topic(), partition, result));
            }
        }
        lookups.run(() -> exchange.respond(new Response(0, found)));
    }

    private void find(KafkaConnection client, String name, WantedPartition wanted, Consumer<EpochEnd> result) {
        int partition = wanted.partition();
        TopicPartitions topic = topics.find(name);
        KafkaError error = topics.check(client, name, topic, partition);
        if (topic == null || error != KafkaError.NONE) {
            result.accept(undefined(partition, error));
        } else if (topics.directory().epoch(topic, partition) < 0) {
            result.accept(undefined(partition, KafkaError.UNKNOWN_LEADER_EPOCH));
        } else {
            messaging.findOffset(
                    client,
                    topic.shard(partition),
                    new FindOffset(topic.name(), topic.queue(partition), FindOffset.Target.CONFIRMED_END, NONE),
                    Callback.of(
                            end -> result.accept(describe(wanted, end.epochs(), end.offset())),
                            failure -> result.accept(undefined(partition, KafkaError.ofRead(failure.errorCode())))));
        }
    }

    private static EpochEnd describe(WantedPartition wanted, EpochHistory epochs, long endOffset) {
        KafkaError error = KafkaError.ofEpoch(wanted.currentLeaderEpoch(), epochs.current());
        int epoch = wanted.leaderEpoch();
        return error != KafkaError.NONE || epoch < 0 || epoch > epochs.current()
                ? undefined(wanted.partition(), error)
                : new EpochEnd(error, wanted.partition(), epochs.floor(epoch), epochs.truncate(endOffset, epoch));
    }

    private static EpochEnd undefined(int partition, KafkaError error) {
        return new EpochEnd(error, partition, NONE, NONE);
    }
}
