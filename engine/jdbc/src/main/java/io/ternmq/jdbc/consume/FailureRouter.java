package io.ternmq.jdbc.consume;

import io.ternmq.InvalidRequestException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.message.RowOrigin;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Routes failed messages to the retry or dead-letter topic. Thread-safe. */
record FailureRouter(
        JdbcTopics topics, Appender appender, WaitingMessages waiting, DatabaseClock clock, FailureRecorder recorder) {

    /** The same limit as on a server. */
    private static final int REASON_CHARS_MAX = 300;

    /** @param attemptsMax the consumer's limit on attempts; applies only if it exceeds the group's limit */
    boolean isExhausted(StoredMessage message, Group group, int attemptsMax) {
        return message.attempt() >= Math.max(attemptsMax, current(group).attempts());
    }

    Group current(Group group) {
        return topics.current(group);
    }

    /** @param reason why the handler failed; empty if unknown */
    CompletableFuture<DeadLetterCopy> deadLetter(StoredMessage message, Group group, String reason) {
        return topics.getOrCreate(JdbcNames.DEAD_LETTER_PREFIX + group.name())
                .thenCompose(topic -> appender.append(
                                topic.partitions().get(0),
                                List.of(copy(
                                        message,
                                        Map.of(
                                                PropertyNames.RECONSUME_TIME,
                                                "0",
                                                PropertyNames.ORIGIN_MESSAGE_ID,
                                                RowOrigin.of(message).first(),
                                                PropertyNames.DEAD_LETTER_RETRIES,
                                                Integer.toString(message.attempt() - 1)),
                                        reason)))
                        .thenApply(position ->
                                new DeadLetterCopy(topic.parts().get(0).id(), position)));
    }

    /**
     * Copies a message and adds the failure reason to its properties. The reason is omitted if it would make the
     * properties too long.
     */
    private NewMessage copy(StoredMessage message, Map<String, String> own, String reason) {
        if (reason.isBlank()) {
            return MessageRows.copyOf(message, own);
        }
        Map<String, String> explained = new HashMap<>(own);
        explained.put(PropertyNames.FAILURE, truncated(reason));
        explained.put(PropertyNames.FAILURE_MS, Long.toString(clock.nowMs()));
        try {
            return MessageRows.copyOf(message, explained);
        } catch (InvalidRequestException tooLong) {
            return MessageRows.copyOf(message, own);
        }
    }

    /** Keeps the reason for the list of blocked keys, because an ordered message is retried without a copy. */
    void recordOrderedFailure(Group group, int part, long offset, String reason) {
        if (!reason.isBlank()) {
            recorder.record(group.id(), part, offset, truncated(reason));
        }
    }

    private static String truncated(String reason) {
        int length = Math.min(REASON_CHARS_MAX, reason.codePointCount(0, reason.length()));
        return reason.substring(0, reason.offsetByCodePoints(0, length));
    }

    /** Schedules redelivery through the group's retry topic. */
    CompletableFuture<Void> sendBack(StoredMessage message, Group group, Duration delay, String reason) {
        RowOrigin origin = RowOrigin.of(message);
        Map<String, String> own = Map.of(
                PropertyNames.RECONSUME_TIME,
                Integer.toString(message.attempt()),
                PropertyNames.ORIGIN_MESSAGE_ID,
                origin.first());
        return topics.getOrCreate(JdbcNames.RETRY_PREFIX + group.name())
                .thenCompose(topic -> waiting.put(
                        topic.parts().get(0).id(),
                        clock.nowMs() + delay.toMillis(),
                        Optional.empty(),
                        copy(message, own, reason)))
                .thenAccept(seq -> {});
    }
}
