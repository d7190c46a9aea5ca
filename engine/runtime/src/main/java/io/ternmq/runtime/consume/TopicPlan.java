package io.ternmq.runtime.consume;

import io.ternmq.BatchHandler;
import io.ternmq.BatchSize;
import io.ternmq.Filter;

/** The subscription to one topic. */
record TopicPlan(String topic, Filter filter, BatchSize size, BatchHandler handler) {

    TopicPlan(String topic, Filter filter, int countMax, BatchHandler handler) {
        this(topic, filter, BatchSize.upTo(countMax), handler);
    }

    int countMax() {
        return size.countMax();
    }

    boolean fillsBatches() {
        return size.countMin() > 1;
    }
}
