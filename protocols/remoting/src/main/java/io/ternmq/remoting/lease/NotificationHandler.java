package io.ternmq.remoting.lease;

import io.ternmq.broker.member.TopicSubscription;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.receive.ReceiveOutcome;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;

/** Notifies a client when messages are available, without delivering them. */
public final class NotificationHandler implements RemotingHandler {
    private final RemotingContext context;

    public NotificationHandler(RemotingContext context) {
        this.context = context;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String problem = LaneFields.validate(request);
        if (problem != null) {
            exchange.respond(ResponseCode.MESSAGE_ILLEGAL, problem);
            return;
        }
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        LeaseRequest poll = new LeaseRequest(
                group,
                topic,
                request.getInt("queueId"),
                TopicSubscription.parse(topic, TopicSubscription.TYPE_TAG, TopicSubscription.EVERYTHING, 0),
                false,
                request.getBoolean("order", false),
                !context.assignments().readsRetries(group),
                false,
                1,
                1,
                LeaseLimits.INVISIBLE_MS_MIN,
                LeaseLimits.waitMs(request.getLong("pollTime", 0)),
                LaneFields.member(request, exchange.connection()),
                null,
                null);
        context.receiving()
                .awaitAvailable(
                        exchange.connection(), poll, new ExchangeCallback<>(exchange, end -> respond(exchange, end)));
    }

    /** Returns the number of a group's pending long polls on all queues of a topic. */
    public void countWaiting(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        context.receiving()
                .countWaiting(exchange.connection(), group, topic, new ExchangeCallback<>(exchange, count -> {
                    exchange.begin(ResponseCode.SUCCESS, null).field("pollingNum", count);
                    exchange.end();
                }));
    }

    private static void respond(Exchange exchange, ReceiveOutcome.Kind end) {
        exchange.begin(ResponseCode.SUCCESS, null)
                .field("hasMsg", end == ReceiveOutcome.Kind.FOUND)
                .field("pollingFull", end == ReceiveOutcome.Kind.TOO_MANY_WAIT);
        exchange.end();
    }
}
