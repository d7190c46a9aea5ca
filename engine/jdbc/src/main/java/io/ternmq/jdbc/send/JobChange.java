package io.ternmq.jdbc.send;

import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendIdentity;
import io.ternmq.protocol.send.SendOptions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A keyed job's request with its message, and the ids of their rows in {@code tern_sent}.
 *
 * @param wantedMs the message's own delivery time, by the database's clock
 * @param requestId null if the request is never repeated
 * @param messageId null unless the topic has a deduplication window
 */
public record JobChange(
        JdbcTopic topic,
        JobRequest request,
        int part,
        NewMessage message,
        long wantedMs,
        RouteMark route,
        SentId key,
        @Nullable SentId requestId,
        @Nullable SentId messageId,
        List<SentId> abandonedIds) {

    public static JobChange of(
            JdbcTopic topic, SendOptions options, int part, NewMessage message, long wantedMs, RouteMark route) {
        JobRequest request = Objects.requireNonNull(options.job());
        SendIdentity identity = options.identity(options.call(message.id()), topic.deduplicationMs());
        return new JobChange(
                topic,
                request,
                part,
                message,
                wantedMs,
                route,
                keyId(topic.id(), request.key()),
                hash(topic, identity.request(), options.requestKeptMs(options.call(message.id()), identity)),
                hash(topic, identity.message(), identity.keptMs()),
                topic.abandonedIds(options));
    }

    /** @param dueMs when the stored message is due; {@link Long#MAX_VALUE} if none was stored */
    public record Result(JobOutcome outcome, long dueMs) {}

    /** A message id has no line break, so it never has the same hash. */
    static SentId keyId(int topic, String key) {
        return SentId.of(topic, "job\n" + key, 0);
    }

    private static @Nullable SentId hash(JdbcTopic topic, @Nullable String name, long keptMs) {
        return name == null ? null : SentId.of(topic.id(), name, keptMs);
    }

    /** Returns the rows that may point to a job as its message id, whichever action has stored it. */
    static List<SentId> messageIds(JdbcTopic topic, String key, String messageId) {
        if (topic.deduplicationMs() == 0) {
            return List.of();
        }
        return Stream.of(JobRequest.Action.REPLACE, JobRequest.Action.SKIP)
                .map(action -> JobRequest.identity(action, key, messageId, "", topic.deduplicationMs()))
                .flatMap(identity -> Stream.ofNullable(hash(topic, identity.message(), 0)))
                .toList();
    }
}
