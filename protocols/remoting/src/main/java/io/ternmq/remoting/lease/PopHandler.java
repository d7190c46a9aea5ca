package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.RecordBatchLayout;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RankedQueue;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.pull.SubscriptionCache;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles POP requests, which deliver messages under a lease. */
public final class PopHandler implements RemotingHandler {
    private static final int FROM_LATEST = 1;
    private static final int ATTEMPT_ID_CHARS_MAX = 128;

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
            exchange.messaging().check(exchange.connection(), exchange.shard(), group, topic, queueId);
            exchange.respond(ResponseCode.SUBSCRIPTION_PARSE_FAILED, subscription.problem());
            return;
        }
        boolean isOrdered = request.getBoolean("order", false);
        Receive pop = Receive.of(Profile.REMOTING, group, subscription)
                .queueId(queueId)
                .count(count)
                .leaseMs(invisibleMs)
                // The wait is counted from now rather than from the request's bornTime, which comes from the client's
                // clock.
                .waitMs(request.getLong("pollTime", 0))
                .fromLatest(request.getInt("initMode", 0) == FROM_LATEST)
                .ordering(ordering(request))
                .perKeyMax(request.getInt("perKeyMax", 0))
                .attemptId(isOrdered ? attemptId(request) : null)
                .lane(lane, exchange.connection().remoteAddress());
        if (request.getBoolean(RankedQueue.REQUEST_FIELD, false) && respondWithRanking(exchange, pop)) {
            return;
        }
        // Sent only by TernMQ's client, which needs no list of offsets and may ask for more messages.
        boolean isBulk = request.getBoolean("bulk", false);
        // No batches via the external address, because the gateway must rewrite each full record.
        boolean isBatched = request.getBoolean(RecordBatchLayout.FIELD, false)
                && exchange.connection().externalAddress() == null;
        exchange.messaging()
                .receive(
                        exchange.connection(),
                        exchange.shard(),
                        isBulk ? pop.bulk(count, isBatched) : pop,
                        new PopResponseBuilder(
                                exchange,
                                pop,
                                brokerName,
                                isBulk,
                                isBatched,
                                isBulk ? request.getInt(BatchCompression.FIELD, 0) : 0));
    }

    static Ordering ordering(RemotingFrame request) {
        if (request.getBoolean("order", false)) {
            return Ordering.ALL;
        }
        return request.getBoolean(DeliveryMode.KEYS_FIELD, false) ? Ordering.KEYS : Ordering.NONE;
    }

    private static boolean respondWithRanking(Exchange exchange, Receive pop) {
        return exchange.messaging().rankQueues(exchange.connection(), exchange.shard(), pop, ranking -> {
            exchange.begin(ResponseCode.PULL_NOT_FOUND, null).field(RankedQueue.FIELD, RankedQueue.format(ranking));
            exchange.end();
        });
    }

    private static @Nullable String attemptId(RemotingFrame request) {
        String id = request.get("attemptId");
        if (id != null && id.length() > ATTEMPT_ID_CHARS_MAX) {
            throw new BadFieldException("attemptId", id.length() + " characters", "at most " + ATTEMPT_ID_CHARS_MAX);
        }
        return id == null || id.isEmpty() ? null : id;
    }
}
