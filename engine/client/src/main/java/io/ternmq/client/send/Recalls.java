package io.ternmq.client.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.UnsupportedException;
import io.ternmq.client.route.Routes;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connection;
import io.ternmq.client.wire.Failures;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Cancels delayed messages. Thread-safe. */
public final class Recalls {

    private static final int WORDS = 5;
    private static final int BROKER = 2;

    /** The prefix of a handle that was issued before its message had a broker. Not a Base64 character. */
    private static final String RESERVED = "*";

    private final Routes routes;
    private final String producerGroup;
    private final long timeoutMs;

    public Recalls(Routes routes, String producerGroup, long timeoutMs) {
        this.routes = routes;
        this.producerGroup = producerGroup;
        this.timeoutMs = timeoutMs;
    }

    /** Cancels a delayed message by the handle from its receipt. */
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        return handle.startsWith(RESERVED)
                ? recallOnEveryBroker(topic, handle.substring(RESERVED.length()))
                : recall(topic, broker(handle), handle);
    }

    public static String reservedHandle(String id, long dueMs) {
        return RESERVED + dueMs + ' ' + id;
    }

    /** Cancellation on any broker settles the result, even if another one cannot be reached. */
    private CompletableFuture<RecallResult> recallOnEveryBroker(String topic, String timerKey) {
        return routes.readable(topic).thenCompose(partitions -> {
            List<CompletableFuture<RecallResult>> results = partitions.stream()
                    .map(Partition::broker)
                    .distinct()
                    .map(broker -> recall(topic, broker, encode("v1 " + topic + ' ' + broker + ' ' + timerKey)))
                    .toList();
            return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                    .handle((done, failure) -> merge(results));
        });
    }

    private static RecallResult merge(List<CompletableFuture<RecallResult>> results) {
        if (results.stream()
                .anyMatch(result -> !result.isCompletedExceptionally() && result.join() == RecallResult.CANCELLED)) {
            return RecallResult.CANCELLED;
        }
        return results.stream().map(CompletableFuture::join).anyMatch(RecallResult.DELIVERED::equals)
                ? RecallResult.DELIVERED
                : RecallResult.UNKNOWN;
    }

    private static String encode(String words) {
        return Base64.getUrlEncoder().encodeToString(words.getBytes(UTF_8));
    }

    private CompletableFuture<RecallResult> recall(String topic, String broker, String handle) {
        String what = "recall a message of " + topic;
        return routes.route(topic).thenCompose(route -> {
            Connection connection = routes.connection(broker);
            return new Call(RequestCode.RECALL_MESSAGE, what, timeoutMs)
                    .field("producerGroup", producerGroup)
                    .field("topic", topic)
                    .field("recallHandle", handle)
                    .to(connection, answer -> result(what, answer));
        });
    }

    private static RecallResult result(String what, RemotingFrame answer) {
        return switch (answer.code()) {
            case ResponseCode.SUCCESS -> RecallResult.CANCELLED;
            case ResponseCode.ILLEGAL_OPERATION -> RecallResult.DELIVERED;
            case ResponseCode.QUERY_NOT_FOUND, ResponseCode.TOPIC_NOT_EXIST -> RecallResult.UNKNOWN;
            case ResponseCode.NO_PERMISSION ->
                throw new UnsupportedException("cannot " + what + ": the server says " + answer.remark());
            default -> throw Failures.refused(what, answer);
        };
    }

    /** A handle is Base64 of: version, topic, broker, time, key; one space between them. */
    private static String broker(String handle) {
        try {
            String[] words = new String(Base64.getUrlDecoder().decode(handle.getBytes(UTF_8)), UTF_8).split(" ", WORDS);
            if (words.length == WORDS) {
                return words[BROKER];
            }
        } catch (IllegalArgumentException notBase64) {
            throw new InvalidRequestException("handle: '" + handle + "' (expected: one of a receipt)", notBase64);
        }
        throw new InvalidRequestException("handle: '" + handle + "' (expected: one of a receipt)");
    }
}
