package io.ternmq.client.send;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.client.route.RouteCache;

/** The settings shared by all sends; {@code timeoutMs} is the request timeout. */
public record SendContext(String producerGroup, long timeoutMs, RouteCache routes) {

    /**
     * Invalidates the route if the broker was unreachable or did not respond. A busy broker does not indicate a stale
     * route.
     */
    void invalidateIfUnreachable(Partition partition, TernMQException failure) {
        boolean isUnanswered = failure instanceof UnavailableException || failure instanceof OutcomeUnknownException;
        if (isUnanswered && !(failure instanceof BusyException)) {
            routes.invalidate(partition.topic());
        }
    }
}
