package io.ternmq.client.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.Futures;
import io.ternmq.engine.Outcomes;
import io.ternmq.engine.RecallTarget;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Cancels delayed messages. Thread-safe. */
public final class RecallClient {

    /**
     * The prefix of a recall handle that was issued before a broker was chosen for the message. It is not a Base64
     * character, so it cannot begin a handle issued by a broker.
     */
    private static final String RESERVED = "*";

    private final RouteCache routeCache;
    private final String producerGroup;
    private final long timeoutMs;
    private final InstantSource clock;

    public RecallClient(RouteCache routeCache, String producerGroup, long timeoutMs, InstantSource clock) {
        this.routeCache = routeCache;
        this.producerGroup = producerGroup;
        this.timeoutMs = timeoutMs;
        this.clock = clock;
    }

    /** Asks the broker that the handle names first. A copied message can be in any other. */
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        RecallTarget target = RecallTarget.of(handle);
        if (target.broker().isEmpty()) {
            return recallOnEveryBroker(topic, target);
        }
        return routeCache
                .route(topic)
                .thenCompose(route -> routeCache.knows(target.broker())
                        ? recall(topic, target.broker(), handle)
                                .thenCompose(result -> result == RecallResult.UNKNOWN
                                        ? recallOnEveryBroker(topic, target)
                                        : CompletableFuture.completedFuture(result))
                        : recallOnEveryBroker(topic, target).thenApply(result -> withoutBroker(target, result)));
    }

    /** The handle's broker may be of another server, or only be down, with the message still pending. */
    private RecallResult withoutBroker(RecallTarget target, RecallResult result) {
        if (result == RecallResult.UNKNOWN && target.dueMs() > clock.millis()) {
            throw new UnavailableException("broker: '" + target.broker()
                    + "' is not known, and no other has the message " + target.id() + " (expected: a running broker)");
        }
        return result;
    }

    public static String reservedHandle(String id, long dueMs) {
        return RESERVED + dueMs + ' ' + id;
    }

    /**
     * Asks every broker of the topic to cancel the message. If one broker cancels it, the recall succeeds even if
     * another broker is unreachable.
     */
    private CompletableFuture<RecallResult> recallOnEveryBroker(String topic, RecallTarget target) {
        String timerKey = target.dueMs() + " " + target.id();
        return routeCache.readable(topic).thenCompose(partitions -> {
            List<CompletableFuture<RecallResult>> results = partitions.stream()
                    .map(Partition::broker)
                    .distinct()
                    .map(broker -> recall(topic, broker, encode("v1 " + topic + ' ' + broker + ' ' + timerKey)))
                    .toList();

            return Futures.all(results).handle((done, failure) -> merge(results));
        });
    }

    private static RecallResult merge(List<CompletableFuture<RecallResult>> results) {
        if (results.stream()
                .anyMatch(result -> !result.isCompletedExceptionally() && result.join() == RecallResult.CANCELLED)) {
            return RecallResult.CANCELLED;
        }
        // A broker that responded has cancelled nothing, so only the failures decide whether the outcome is unknown.
        var _ = Outcomes.ofParts(results.stream().filter(CompletableFuture::isCompletedExceptionally))
                .join();
        return results.stream().map(CompletableFuture::join).anyMatch(RecallResult.DELIVERED::equals)
                ? RecallResult.DELIVERED
                : RecallResult.UNKNOWN;
    }

    private static String encode(String fields) {
        return Base64.getUrlEncoder().encodeToString(fields.getBytes(UTF_8));
    }

    private CompletableFuture<RecallResult> recall(String topic, String broker, String handle) {
        String what = "recall a message of " + topic;
        return routeCache.route(topic).thenCompose(route -> {
            ServerConnection serverConnection = routeCache.connection(broker);
            return new Call(RequestCode.RECALL_MESSAGE, what, timeoutMs)
                    .field("producerGroup", producerGroup)
                    .field("topic", topic)
                    .field("recallHandle", handle)
                    .field("bname", broker)
                    .change()
                    .to(serverConnection, response -> result(what, response));
        });
    }

    private static RecallResult result(String what, RemotingFrame response) {
        return switch (response.code()) {
            case ResponseCode.SUCCESS -> RecallResult.CANCELLED;
            case ResponseCode.ILLEGAL_OPERATION ->
                isOfOtherMessage(response) ? RecallResult.UNKNOWN : RecallResult.DELIVERED;
            case ResponseCode.QUERY_NOT_FOUND, ResponseCode.TOPIC_NOT_EXIST -> RecallResult.UNKNOWN;
            case ResponseCode.NO_PERMISSION ->
                throw WireErrors.isTokenExpired(response)
                        ? WireErrors.rejected(what, response)
                        : new UnsupportedException("cannot " + what + ": the server says " + response.remark());
            default -> throw WireErrors.changeFailed(what, response);
        };
    }

    /** The server uses one code for a delivered message, and for a handle that does not belong to the topic. */
    private static boolean isOfOtherMessage(RemotingFrame response) {
        String remark = String.valueOf(response.remark());
        return remark.startsWith("topic: ") || remark.startsWith("recallHandle: ");
    }
}
