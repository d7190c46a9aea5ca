package io.ternmq.remoting.client;

import io.ternmq.broker.core.StoreTimes;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.request.Callback;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.record.CommittedOffset;
import java.util.function.Consumer;

/** Handles consumers' requests for committed offsets and queue offsets. */
public final class OffsetRequests {
    private static final String UPPER = "upper";

    private final Offsets offsets;

    public OffsetRequests(RemotingContext context) {
        this.offsets = context.receiving().offsets();
    }

    /** Commits a group's offset. */
    public void commit(Exchange exchange, RemotingFrame request) {
        CommittedOffset offset = new CommittedOffset(
                request.getRequired("consumerGroup"),
                request.getRequired("topic"),
                request.getInt("queueId"),
                request.getLong("commitOffset"));
        offsets.commit(
                exchange.connection(), offset, new ExchangeCallback<>(exchange, committed -> exchange.succeed()));
    }

    /**
     * Returns a group's committed offset. A group without one starts at offset 0 if the first message is recent;
     * otherwise the consumer decides. If the shard rejects the query, no response is sent: older clients treat any
     * error as 'no offset' and would skip messages, whereas they retry after a timeout.
     */
    public void committed(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        boolean startsAtZero = request.getBoolean("setZeroIfNotFound", true);
        Consumer<Long> callback = offset -> {
            if (offset != Offsets.NONE) {
                respond(exchange, "offset", offset);
            } else if (startsAtZero && offsets.isFirstMessageRecent(topic, queueId)) {
                respond(exchange, "offset", 0);
            } else {
                exchange.respond(
                        ResponseCode.QUERY_NOT_FOUND,
                        "the group '" + group + "' has no offset for queue " + queueId + " of '" + topic + "'");
            }
        };
        offsets.committed(
                exchange.connection(), group, topic, queueId, new ExchangeCallback<>(exchange, callback, false));
    }

    /** Returns a queue's first offset. Like the other offset queries, returns 0 for an unknown queue. */
    public void minOffset(Exchange exchange, RemotingFrame request) {
        respond(exchange, "offset", range(exchange, request).begin());
    }

    /** Returns the offset that the queue's next message will get. */
    public void maxOffset(Exchange exchange, RemotingFrame request) {
        respond(exchange, "offset", range(exchange, request).end());
    }

    private Offsets.Range range(Exchange exchange, RemotingFrame request) {
        try {
            return offsets.range(exchange.connection(), request.getRequired("topic"), request.getInt("queueId"));
        } catch (RejectedException unknownQueue) {
            throwIfForbidden(unknownQueue);
            return new Offsets.Range(0, 0);
        }
    }

    /**
     * Looks up an offset by timestamp: the last message at or before it (upper boundary), or the first at or after it
     * (lower boundary).
     */
    public void offsetForTime(Exchange exchange, RemotingFrame request) {
        boolean isUpper = UPPER.equalsIgnoreCase(request.get("boundaryType"));
        long timeMs = request.getLong("timestamp");
        long begin = range(exchange, request).begin();
        read(
                exchange,
                callback -> offsets.ofTime(
                        exchange.connection(),
                        request.getRequired("topic"),
                        request.getInt("queueId"),
                        isUpper ? timeMs + 1 : timeMs,
                        callback),
                offset -> respond(exchange, "offset", isUpper ? Math.max(begin, offset - 1) : offset),
                () -> respond(exchange, "offset", 0));
    }

    /** Returns the store time of a queue's first message. */
    public void earliestStoreTime(Exchange exchange, RemotingFrame request) {
        read(
                exchange,
                callback -> offsets.oldestMs(
                        exchange.connection(), request.getRequired("topic"), request.getInt("queueId"), callback),
                storedMs -> respond(exchange, "timestamp", storedMs),
                () -> respond(exchange, "timestamp", StoreTimes.NONE));
    }

    private static void read(
            Exchange exchange, Consumer<Callback<Long>> query, Consumer<Long> next, Runnable unknownQueue) {
        try {
            query.accept(new ExchangeCallback<>(exchange, next));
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

    private static void respond(Exchange exchange, String field, long value) {
        exchange.begin(ResponseCode.SUCCESS, null).field(field, value);
        exchange.end();
    }
}
