package io.ternmq.client.send;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.client.route.Routes;

/** The settings shared by all sends; {@code timeoutMs} is the request timeout. */
public record SendTerms(String producerGroup, long timeoutMs, Routes routes) {

    /**
     * Invalidates the route if the broker was unreachable or did not respond. A busy broker does not indicate a stale
     * route.
     */
    void doubtRoute(Partition partition, TernMQException failure) {
        boolean isUnanswered = failure instanceof UnavailableException || failure instanceof OutcomeUnknownException;
        if (isUnanswered && !(failure instanceof BusyException)) {
            routes.forget(partition.topic());
        }
    }
}
