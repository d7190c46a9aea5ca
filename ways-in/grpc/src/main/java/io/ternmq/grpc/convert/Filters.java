package io.ternmq.grpc.convert;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import io.ternmq.broker.member.Subscription;
import io.ternmq.grpc.call.CallRefused;

/** Converts a client's filter expression to a subscription. */
public final class Filters {
    private Filters() {}

    /**
     * Parses and validates a filter.
     *
     * @param version newer subscriptions replace older ones
     * @throws CallRefused if the expression is invalid
     */
    public static Subscription subscription(String topic, FilterExpression filter, long version) {
        String type = filter.getType() == FilterType.SQL ? Subscription.TYPE_SQL : Subscription.TYPE_TAG;
        Subscription subscription = Subscription.parse(topic, type, filter.getExpression(), version);
        String problem = subscription.problem();
        if (problem != null) {
            throw new CallRefused(Code.ILLEGAL_FILTER_EXPRESSION, problem);
        }
        return subscription;
    }
}
