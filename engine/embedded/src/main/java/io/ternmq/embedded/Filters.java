package io.ternmq.embedded;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.broker.member.Subscription;

/** Converts API filters to broker subscriptions. */
final class Filters {

    private Filters() {}

    /** @throws InvalidRequestException if the filter is invalid */
    static Subscription subscription(String topic, Filter filter) {
        String type = filter.kind() == Filter.Kind.SQL ? Subscription.TYPE_SQL : Subscription.TYPE_TAG;
        Subscription subscription = Subscription.parse(topic, type, filter.expression(), 0);
        String problem = subscription.problem();
        if (problem != null) {
            throw new InvalidRequestException("filter: " + problem);
        }
        return subscription;
    }
}
