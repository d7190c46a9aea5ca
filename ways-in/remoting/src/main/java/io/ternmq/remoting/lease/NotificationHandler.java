package io.ternmq.remoting.lease;

import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.receive.Take;
import io.ternmq.broker.receive.TakeEnd;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
import io.ternmq.remoting.connection.RequestHandler;

/** Notifies a client when messages are available, without delivering them. */
public final class NotificationHandler implements RequestHandler {
    private final BrokerAccess access;

    public NotificationHandler(BrokerAccess access) {
        this.access = access;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String problem = LaneFields.problem(request);
        if (problem != null) {
            exchange.answer(ResponseCode.MESSAGE_ILLEGAL, problem);
            return;
        }
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        Take wanted = new Take(
                group,
                topic,
                request.getInt("queueId"),
                Subscription.parse(topic, Subscription.TYPE_TAG, Subscription.EVERYTHING, 0),
                false,
                request.getBoolean("order", false),
                !access.assignments().readsRetries(group),
                false,
                1,
                1,
                LeaseLimits.INVISIBLE_MS_MIN,
                LeaseLimits.waitMs(request.getLong("pollTime", 0)),
                LaneFields.member(request, exchange.connection()),
                null,
                null);
        access.receiving()
                .awaitSome(exchange.connection(), wanted, new ExchangeAnswer<>(exchange, end -> answer(exchange, end)));
    }

    /** Returns the number of a group's pending long polls on all queues of a topic. */
    public void countWaiting(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        access.receiving().countWaiting(exchange.connection(), group, topic, new ExchangeAnswer<>(exchange, count -> {
            exchange.begin(ResponseCode.SUCCESS, null).field("pollingNum", count);
            exchange.end();
        }));
    }

    private static void answer(Exchange exchange, TakeEnd.Kind end) {
        exchange.begin(ResponseCode.SUCCESS, null)
                .field("hasMsg", end == TakeEnd.Kind.FOUND)
                .field("pollingFull", end == TakeEnd.Kind.TOO_MANY_WAIT);
        exchange.end();
    }
}
