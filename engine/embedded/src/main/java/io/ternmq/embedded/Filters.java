package io.ternmq.embedded;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.protocol.member.TopicSubscription;

/** Converts API filters to broker subscriptions. */
final class Filters {

    private Filters() {}

    /** @throws InvalidRequestException if the filter is invalid */
    static TopicSubscription subscription(String topic, Filter filter) {
        String type = filter.kind() == Filter.Kind.SQL ? TopicSubscription.TYPE_SQL : TopicSubscription.TYPE_TAG;
        TopicSubscription subscription = TopicSubscription.parse(topic, type, filter.expression(), 0);
        String problem = subscription.problem();
        if (problem != null) {
            throw new InvalidRequestException("filter: " + problem);
        }
        return subscription;
    }
}
