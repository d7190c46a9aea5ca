package io.ternmq.remoting.lease;

import io.ternmq.broker.receive.Settlement;
import io.ternmq.node.messaging.TopicRoutes;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.shard.lease.ChangedLease;
import io.ternmq.shard.lease.LeaseStatus;

/**
 * Changes a lease's deadline, either to extend processing or to schedule a retry. TernMQ's client specifies which,
 * plus the retry limit, and marks messages that it returns unprocessed. RocketMQ's clients, recognized by the broker
 * name field, use this request only for retries.
 */
public final class ChangeInvisibleTimeHandler implements RemotingHandler {
    /** Practically immediate. */
    private static final long INVISIBLE_MS_MIN = 1;

    private static final String NOT_BEGUN = "notBegun";
    private static final String RETRY_MAX = "maxReconsumeTimes";
    private static final String BROKER_NAME = "bname";

    private final TopicRoutes routes;

    public ChangeInvisibleTimeHandler(TopicRoutes routes) {
        this.routes = routes;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        long invisibleMs = request.getLong("invisibleTime");
        String problem = LeaseLimits.validate(invisibleMs, INVISIBLE_MS_MIN, LeaseLimits.RETRY_DELAY_MS_MAX);
        if (problem != null) {
            exchange.respond(ResponseCode.MESSAGE_ILLEGAL, problem);
            return;
        }
        RequestedLease requested = RequestedLease.read(request, routes, exchange);
        if (requested != null) {
            Settlement settlement = settlement(request, invisibleMs);
            exchange.session()
                    .settle(
                            requested.lease(),
                            settlement,
                            new ExchangeCallback<>(
                                    exchange, changed -> respond(exchange, requested, invisibleMs, changed)));
        }
    }

    /**
     * Detects a retry by the broker name (RocketMQ's clients) or the retry limit (TernMQ's client). A request with
     * neither extends the lease.
     */
    private static Settlement settlement(RemotingFrame request, long invisibleMs) {
        if (request.getBoolean(NOT_BEGUN, false)) {
            return new Settlement.Released(invisibleMs);
        }
        int retryMax = request.getInt(RETRY_MAX, -1);
        return retryMax >= 0 || request.get(BROKER_NAME) != null
                ? new Settlement.Retried(invisibleMs, Math.max(0, retryMax))
                : new Settlement.Extended(invisibleMs);
    }

    /** A message that was returned unprocessed gets no new receipt handle. */
    private static void respond(Exchange exchange, RequestedLease requested, long invisibleMs, ChangedLease changed) {
        if (changed.status() != LeaseStatus.DONE || changed.popTimeMs() == 0) {
            PopAckHandler.respond(exchange, changed.status());
            return;
        }
        exchange.begin(ResponseCode.SUCCESS, null)
                .field("popTime", changed.popTimeMs())
                .field("invisibleTime", invisibleMs)
                .field("reviveQid", requested.handle().reviveQueueId());
        exchange.end();
    }
}
