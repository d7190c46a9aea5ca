package io.ternmq.kafka.share;

import io.ternmq.kafka.api.ShareFetchApi.ForgottenTopic;
import io.ternmq.kafka.api.ShareFetchApi.Request;
import io.ternmq.kafka.api.ShareFetchApi.Response;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.connection.PartialResults;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.messaging.Messaging;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Updates a share session, settles its records and acquires new ones. Both acquire modes get at most maxRecords. */
final class ShareFetchHandler implements ApiHandler<Request, Response> {
    private final Messaging messaging;
    private final KafkaTopics topics;

    ShareFetchHandler(Messaging messaging, KafkaTopics topics) {
        this.messaging = messaging;
        this.topics = topics;
    }

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        KafkaConnection client = exchange.connection();
        ShareSession session = ShareSession.of(messaging, client);
        try {
            update(session, request, client);
        } catch (ShareException failure) {
            exchange.respond(new Response(0, failure.error(), failure.getMessage(), 0, List.of(), List.of()));
            return;
        }
        boolean isLast = request.shareSessionEpoch() == ShareSession.CLOSE_EPOCH;
        var response = new ShareFetchResponse(session, request.maxBytes());
        var results = new PartialResults();
        List<Boolean> steps = new ArrayList<>(2);
        Consumer<Boolean> acknowledged = results.reserve(steps);
        session.acknowledge(request.topics(), outcomes -> {
            outcomes.forEach((partition, failure) -> response.acknowledged(partition, failure.orElse(null)));
            acknowledged.accept(true);
        });
        if (!isLast && !request.isRenewAck() && request.maxRecords() > 0) {
            Consumer<Boolean> acquired = results.reserve(steps);
            var acquisition =
                    new Acquisition(messaging, client, session, request, response, () -> acquired.accept(true));
            exchange.onCancel(acquisition::cancel);
            acquisition.start(topics);
        }
        results.whenComplete(() -> {
            if (isLast) {
                session.close();
            }
            session.updateCharge();
            exchange.respond(response.build(client.throttleFetches()));
        });
    }

    private static void update(ShareSession session, Request request, KafkaConnection client) {
        String group = ShareIds.group(client, request.groupId());
        String member = ShareIds.member(request.memberId());
        if (request.shareSessionEpoch() != ShareSession.OPEN_EPOCH) {
            session.advance(group, member, request.shareSessionEpoch());
        } else if (request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.acknowledgementBatches().isEmpty())) {
            session.open(group, member);
        } else {
            throw new ShareException(
                    KafkaError.INVALID_REQUEST,
                    "acknowledgements: present (expected: none in a session's first request)");
        }
        session.addPartitions(request.topics());
        for (ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int number : topic.partitions()) {
                var partition = new SharePartition(topic.topicId(), number);
                session.partitions.remove(partition);
                session.started.remove(partition);
            }
        }
    }
}
