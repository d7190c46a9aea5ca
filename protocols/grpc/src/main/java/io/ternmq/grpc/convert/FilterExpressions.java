package io.ternmq.grpc.convert;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.protocol.member.TopicSubscription;

/** Converts a client's filter expression to a subscription. */
public final class FilterExpressions {
    private FilterExpressions() {}

    /**
     * @param version newer subscriptions replace older ones
     * @throws CallRejectedException if the expression is invalid
     */
    public static TopicSubscription subscription(String topic, FilterExpression filter, long version) {
        String type = filter.getType() == FilterType.SQL ? TopicSubscription.TYPE_SQL : TopicSubscription.TYPE_TAG;
        TopicSubscription topicSubscription = TopicSubscription.parse(topic, type, filter.getExpression(), version);
        String problem = topicSubscription.problem();
        if (problem != null) {
            throw new CallRejectedException(Code.ILLEGAL_FILTER_EXPRESSION, problem);
        }
        return topicSubscription;
    }
}
