package io.ternmq.engine;

import io.ternmq.Filter;
import io.ternmq.Partition;
import java.time.Duration;

/**
 * The parameters of a read by offset.
 *
 * @param group the consumer group, which the engine may throttle
 * @param countMax 1 or more; the response may contain fewer
 * @param waitAtMost how long to wait for the first message
 */
public record ReadRequest(
        String group, Partition partition, long offset, Filter filter, int countMax, Duration waitAtMost) {

    /**
     * The group for browsing messages without consuming them: RocketMQ's tools group, which exists on every broker.
     * Using a real group would swallow notifications meant for its members, such as an offset reset, which RocketMQ
     * sends only once.
     */
    public static final String TOOLS_GROUP = "TOOLS_CONSUMER";
}
