package io.ternmq.runtime.consume;

import io.ternmq.BatchHandler;
import io.ternmq.Filter;

/**
 * The subscription to one topic.
 *
 * @param countMax the maximum batch size, 1 to {@link #COUNT_MAX}
 */
record TopicPlan(String topic, Filter filter, int countMax, BatchHandler handler) {

    /** The maximum batch size for a handler. */
    static final int COUNT_MAX = 1_000;
}
