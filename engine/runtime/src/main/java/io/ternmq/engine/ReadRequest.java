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
     * The group used to browse messages without consuming them. It is RocketMQ's tools group, which exists on every
     * broker. Browsing under an application's group would intercept notifications meant for that group's members.
     * RocketMQ sends a notification, such as an offset reset, only once.
     */
    public static final String TOOLS_GROUP = "TOOLS_CONSUMER";
}
