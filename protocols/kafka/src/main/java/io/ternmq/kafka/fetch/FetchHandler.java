package io.ternmq.kafka.fetch;

import io.ternmq.kafka.api.FetchApi.Request;
import io.ternmq.kafka.api.FetchApi.Response;
import io.ternmq.kafka.api.FetchApi.TopicData;
import io.ternmq.kafka.api.FetchApi.WantedTopic;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.messaging.Messaging;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions by offset. A connection can have one {@link FetchSession}. A client whose session is gone, or who gets
 * none, names all its partitions in each request.
 */
public final class FetchHandler implements ApiHandler<Request, Response> {
    private static final int NO_SESSION = 0;

    // The epochs of the requests that name all their partitions.
    private static final int OPEN_EPOCH = 0;
    private static final int SESSIONLESS_EPOCH = -1;

    private final Messaging messaging;
    private final KafkaTopics topics;
    private final long leaderOverlapMs;
    private final FetchSessions sessions;

    /** @param leaderOverlapMs how long a deposed leader may still serve reads; 0 without a cluster */
    public FetchHandler(Messaging messaging, KafkaTopics topics, long leaderOverlapMs) {
        this.messaging = messaging;
        this.topics = topics;
        this.leaderOverlapMs = leaderOverlapMs;
        this.sessions = new FetchSessions(messaging.node().memory());
    }

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        FetchSessions.Slot slot = sessions.of(exchange.connection());
        boolean isById = exchange.version() >= PendingFetch.TOPIC_ID_VERSION;
        if (request.sessionEpoch() == OPEN_EPOCH) {
            slot.open(isById).put(request.topics());
            FetchSession session = slot.keepIfRoom();
            fetch(request, request.topics(), exchange, all -> full(session, all));
        } else if (request.sessionEpoch() == SESSIONLESS_EPOCH) {
            if (slot.find(request.sessionId()) != null) {
                slot.close();
            }
            fetch(request, request.topics(), exchange, all -> success(NO_SESSION, all));
        } else {
            fetchIncrementally(slot, request, isById, exchange);
        }
    }

    private void fetchIncrementally(
            FetchSessions.Slot slot, Request request, boolean isById, KafkaExchange<Response> exchange) {
        FetchSession session = slot.find(request.sessionId());
        KafkaError error = session == null ? KafkaError.FETCH_SESSION_ID_NOT_FOUND : session.advance(request, isById);
        if (session == null || error != KafkaError.NONE) {
            exchange.respond(failure(error));
            return;
        }
        session.put(request.topics());
        session.forget(request.forgottenTopicsData());
        if (slot.keepIfRoom() != null) {
            fetch(request, session.wanted(), exchange, all -> success(session.id(), session.note(all)));
        } else {
            exchange.respond(
                    session.isEmpty()
                            ? success(NO_SESSION, List.of())
                            : failure(KafkaError.FETCH_SESSION_ID_NOT_FOUND));
        }
    }

    private void fetch(
            Request request,
            List<WantedTopic> wanted,
            KafkaExchange<Response> exchange,
            Function<List<TopicData>, Response> response) {
        new PendingFetch(messaging, topics, leaderOverlapMs, request, exchange, response).start(wanted);
    }

    private static Response full(@Nullable FetchSession session, List<TopicData> results) {
        if (session == null) {
            return success(NO_SESSION, results);
        }
        var _ = session.note(results);
        return success(session.id(), results);
    }

    private static Response success(int sessionId, List<TopicData> results) {
        return new Response(0, KafkaError.NONE, sessionId, results);
    }

    private static Response failure(KafkaError error) {
        return new Response(0, error, NO_SESSION, List.of());
    }
}
