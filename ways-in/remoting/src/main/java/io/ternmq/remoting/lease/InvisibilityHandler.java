package io.ternmq.remoting.lease;

import io.ternmq.broker.lease.ChangedLease;
import io.ternmq.broker.lease.LeaseAnswer;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.receive.Settling;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
import io.ternmq.remoting.connection.RequestHandler;

/**
 * Changes a lease's deadline, either to extend processing or to schedule a retry. TernMQ's client specifies which,
 * plus the retry limit, and marks messages that it returns unprocessed. RocketMQ's clients, recognized by the broker
 * name field, use this request only for retries.
 */
public final class InvisibilityHandler implements RequestHandler {
    /** Practically immediate. */
    private static final long INVISIBLE_MS_MIN = 1;

    private static final String NOT_BEGUN = "notBegun";
    private static final String RETRY_MAX = "maxReconsumeTimes";
    private static final String BROKER_NAME = "bname";

    private final BrokerAccess access;
    private final Settling settling;

    public InvisibilityHandler(BrokerAccess access) {
        this.access = access;
        this.settling = access.receiving().settling();
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        long invisibleMs = request.getLong("invisibleTime");
        String problem = LeaseLimits.problem(invisibleMs, INVISIBLE_MS_MIN, LeaseLimits.PUT_OFF_MS_MAX);
        if (problem != null) {
            exchange.answer(ResponseCode.MESSAGE_ILLEGAL, problem);
            return;
        }
        LeaseNamed named = LeaseNamed.read(request, access, exchange);
        if (named != null) {
            Settlement how = settlement(request, invisibleMs);
            settling.settle(
                    exchange.connection(),
                    named.lease(),
                    how,
                    new ExchangeAnswer<>(exchange, changed -> answer(exchange, named, invisibleMs, changed)));
        }
    }

    /**
     * Detects a retry by the broker name (RocketMQ's clients) or the retry limit (TernMQ's client). A request with
     * neither extends the lease.
     */
    private static Settlement settlement(RemotingFrame request, long invisibleMs) {
        if (request.getBoolean(NOT_BEGUN, false)) {
            return new Settlement.PutBack(invisibleMs);
        }
        int retryMax = request.getInt(RETRY_MAX, -1);
        return retryMax >= 0 || request.get(BROKER_NAME) != null
                ? new Settlement.Retried(invisibleMs, Math.max(0, retryMax))
                : new Settlement.Extended(invisibleMs);
    }

    /** A message that was returned unprocessed gets no new receipt handle. */
    private static void answer(Exchange exchange, LeaseNamed named, long invisibleMs, ChangedLease changed) {
        if (changed.answer() != LeaseAnswer.DONE || changed.popTimeMs() == 0) {
            LeaseEndHandler.answer(exchange, changed.answer());
            return;
        }
        exchange.begin(ResponseCode.SUCCESS, null)
                .field("popTime", changed.popTimeMs())
                .field("invisibleTime", invisibleMs)
                .field("reviveQid", named.handle().reviveQueueId());
        exchange.end();
    }
}
