package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;

/** Notifies a client when messages are available, without delivering them. */
public final class NotificationHandler implements RemotingHandler {

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {

        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        TopicSubscription all =
                TopicSubscription.parse(topic, TopicSubscription.TYPE_TAG, TopicSubscription.EVERYTHING, 0);
        Receive poll = Receive.of(Profile.REMOTING, group, all)
                .queueId(request.getInt("queueId"))
                .ordering(PopHandler.ordering(request))
                .waitMs(request.getLong("pollTime", 0))
                .lane(LaneFields.lane(request), exchange.connection().remoteAddress());
        exchange.messaging()
                .awaitAvailable(
                        exchange.connection(), exchange.shard(), poll, exchange.then(end -> respond(exchange, end)));
    }

    /** Returns the number of a group's pending long polls on all queues of a topic. */
    public void countWaiting(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        exchange.messaging()
                .countWaiting(
                        exchange.connection(),
                        exchange.shard(),
                        group,
                        topic,
                        exchange.then(count -> exchange.succeed("pollingNum", count)));
    }

    private static void respond(Exchange exchange, ReceiveOutcome.Kind end) {
        exchange.begin(ResponseCode.SUCCESS, null)
                .field("hasMsg", end == ReceiveOutcome.Kind.FOUND)
                .field("pollingFull", end == ReceiveOutcome.Kind.TOO_MANY_WAIT);
        exchange.end();
    }
}
