package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.CompactRecords;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.pull.SubscriptionCache;
import java.util.Objects;

/** Handles POP requests, which deliver messages under a lease. */
public final class PopHandler implements RemotingHandler {
    private static final int FROM_LATEST = 1;

    private final String brokerName;
    private final SubscriptionCache subscriptions = new SubscriptionCache();

    public PopHandler(String brokerName) {
        this.brokerName = brokerName;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        int count = request.getInt("maxMsgNums");
        String lane = LaneFields.lane(request);
        long invisibleMs = LeaseLimits.invisibleMs(request, LeaseLimits.INVISIBLE_MS_MIN, Receive.LEASE_MS_MAX);
        TopicSubscription subscription = subscriptions.get(
                topic,
                Objects.requireNonNullElse(request.get("expType"), ""),
                Objects.requireNonNullElse(request.get("exp"), ""));
        if (subscription.problem() != null) {
            exchange.session().check(group, topic, queueId);
            exchange.respond(ResponseCode.SUBSCRIPTION_PARSE_FAILED, subscription.problem());
            return;
        }
        Receive pop = Receive.of(Profile.REMOTING, group, subscription)
                .partition(queueId)
                .count(count)
                .leaseMs(invisibleMs)
                // The wait is counted from now rather than from the request's bornTime, which comes from the client's
                // clock.
                .waitMs(request.getLong("pollTime", 0))
                .fromLatest(request.getInt("initMode", 0) == FROM_LATEST)
                .ordered(request.getBoolean("order", false))
                .lane(lane, exchange.connection().remoteAddress());
        // Sent only by TernMQ's client, which needs no list of offsets and may ask for more messages.
        boolean isBulk = request.getBoolean("bulk", false);
        // No compact records via the external address, because the gateway must rewrite each full record.
        boolean isCompact = request.getBoolean(CompactRecords.FIELD, false)
                && exchange.connection().externalAddress() == null;
        exchange.session()
                .receive(
                        isBulk ? pop.bulk(count, isCompact) : pop,
                        new PopResponseBuilder(exchange, pop, brokerName, isBulk, isCompact));
    }
}
