package io.ternmq.remoting.client;

import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.PulledPositions;
import io.ternmq.remoting.connection.StaleOffsets;
import java.util.function.Consumer;

/** Handles consumers' requests for committed offsets and queue offsets. */
public final class OffsetRequests {
    private static final String UPPER = "upper";

    private OffsetRequests() {}

    public static void commit(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        long given = request.getLong("commitOffset");
        var queue = new PulledPositions.Queue(group, topic, queueId);
        int epoch = request.getInt(
                EpochHistory.FIELD, exchange.connection().pulledPositions().epochOfCommit(queue, given));
        if (request.get(EpochHistory.FIELD) != null || epoch != EpochHistory.NO_EPOCH) {
            commit(exchange, queue, given, epoch);
            return;
        }
        StaleOffsets.findEpoch(exchange, queue, given, earlier -> {
            if (earlier == EpochHistory.NO_EPOCH) {
                commit(exchange, queue, given, earlier);
            } else { // an operator's tool sends the same request, and must not be told that it has succeeded
                exchange.respond(
                        ResponseCode.SYSTEM_ERROR,
                        "commitOffset: " + given + " may be from before a failover or a restore, and would skip"
                                + " messages (expected: a pull first, or 'tern group reset')");
            }
        });
    }

    private static void commit(Exchange exchange, PulledPositions.Queue queue, long given, int epoch) {
        Messaging messaging = exchange.messaging();
        long offset = messaging.validOffset(
                exchange.connection(), exchange.shard(), queue.topic(), queue.queueId(), given, epoch);
        messaging.commit(
                exchange.connection(),
                exchange.shard(),
                queue.group(),
                queue.topic(),
                queue.queueId(),
                offset,
                exchange.thenSucceed());
    }

    /**
     * Returns a group's committed offset. If the group has none and the queue's first message is recent, returns 0. If
     * that message is not recent, the consumer decides where to start.
     *
     * <p>If the shard rejects the query, no response is sent. Older clients treat any error as 'no offset' and would
     * skip messages, whereas they retry after a timeout.
     */
    public static void committed(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        if (request.getBoolean("lag", false)) {
            exchange.messaging()
                    .lag(
                            exchange.connection(),
                            exchange.shard(),
                            group,
                            topic,
                            queueId,
                            exchange.then(lag -> exchange.succeed("lag", lag)));
            return;
        }
        if (request.get("topicMissing") != null) {
            exchange.messaging()
                    .startBeforeTopic(
                            exchange.connection(),
                            exchange.shard(),
                            group,
                            topic,
                            request.getBoolean("topicMissing", false),
                            exchange.then(started -> exchange.succeed("startedBefore", started ? 1 : 0)));
            return;
        }
        boolean startsAtZero = request.getBoolean("setZeroIfNotFound", true);
        Consumer<Long> callback = offset -> {
            if (offset != Messaging.NONE) {
                exchange.succeed("offset", offset);
            } else if (startsAtZero && exchange.messaging().isFirstMessageRecent(exchange.shard(), topic, queueId)) {
                exchange.succeed("offset", 0);
            } else {
                exchange.respond(
                        ResponseCode.QUERY_NOT_FOUND,
                        "the group '" + group + "' has no offset for queue " + queueId + " of '" + topic + "'");
            }
        };
        exchange.messaging()
                .committed(
                        exchange.connection(),
                        exchange.shard(),
                        group,
                        topic,
                        queueId,
                        exchange.then(callback, rejection -> exchange.endWithoutResponse()));
    }

    /** Returns a queue's first offset. Like the other offset queries, returns 0 for an unknown queue. */
    public static void minOffset(Exchange exchange, RemotingFrame request) {
        exchange.succeed("offset", offset(exchange, request, exchange.messaging()::firstOffset));
    }

    /** Returns the offset that the queue's next message will get. */
    public static void maxOffset(Exchange exchange, RemotingFrame request) {
        if (request.getBoolean(EpochHistory.FIELD, false)) {
            EpochHistory epochs = exchange.messaging()
                    .epochs(
                            exchange.connection(),
                            exchange.shard(),
                            request.getRequired("topic"),
                            request.getInt("queueId"));
            exchange.succeed(EpochHistory.FIELD, epochs.current());
        } else {
            exchange.succeed("offset", offset(exchange, request, exchange.messaging()::endOffset));
        }
    }

    private interface QueueOffset {
        long of(Caller caller, LocalShard shard, String topic, int queueId);
    }

    private static long offset(Exchange exchange, RemotingFrame request, QueueOffset offset) {
        try {
            return offset.of(
                    exchange.connection(), exchange.shard(), request.getRequired("topic"), request.getInt("queueId"));
        } catch (RejectedException unknownQueue) {
            throwIfForbidden(unknownQueue);
            return 0;
        }
    }

    /**
     * Looks up an offset by timestamp. For the upper boundary, returns the last message stored at or before the
     * timestamp. For the lower boundary, returns the first message stored at or after the timestamp.
     */
    public static void offsetForTime(Exchange exchange, RemotingFrame request) {
        boolean isUpper = UPPER.equalsIgnoreCase(request.get("boundaryType"));
        long timeMs = request.getLong("timestamp");
        long begin = offset(exchange, request, exchange.messaging()::firstOffset);
        read(
                exchange,
                callback -> exchange.messaging()
                        .offsetAt(
                                exchange.connection(),
                                exchange.shard(),
                                request.getRequired("topic"),
                                request.getInt("queueId"),
                                isUpper && timeMs < Long.MAX_VALUE ? timeMs + 1 : timeMs,
                                callback),
                offset -> exchange.succeed("offset", isUpper ? Math.max(begin, offset - 1) : offset),
                () -> exchange.succeed("offset", 0));
    }

    /** Returns the store time of a queue's first message. */
    public static void earliestStoreTime(Exchange exchange, RemotingFrame request) {
        read(
                exchange,
                callback -> exchange.messaging()
                        .firstStoreTime(
                                exchange.connection(),
                                exchange.shard(),
                                request.getRequired("topic"),
                                request.getInt("queueId"),
                                callback),
                storedMs -> exchange.succeed("timestamp", storedMs),
                () -> exchange.succeed("timestamp", Messaging.NONE));
    }

    private static void read(
            Exchange exchange, Consumer<Callback<Long>> query, Consumer<Long> next, Runnable unknownQueue) {
        try {
            query.accept(exchange.then(next));
        } catch (RejectedException rejection) {
            throwIfForbidden(rejection);
            unknownQueue.run();
        }
    }

    private static void throwIfForbidden(RejectedException rejection) {
        if (rejection.errorCode().kind() == ErrorCode.Kind.FORBIDDEN) {
            throw rejection;
        }
    }
}
