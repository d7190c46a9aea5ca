package io.ternmq.engine;

import io.ternmq.Filter;
import io.ternmq.Partition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a read by offset.
 *
 * @param group the consumer group, which the engine may throttle
 * @param countMax 1 or more; the response may contain fewer
 * @param waitAtMost how long to wait for the first message
 * @param history from the reader's last response for this partition, or null. An engine whose log can lose its end
 *     uses it to notice that, and then responds with a lower next offset
 */
public record ReadRequest(
        String group,
        Partition partition,
        long offset,
        Filter filter,
        int countMax,
        Duration waitAtMost,
        @Nullable Object history) {

    /**
     * The group used to browse messages without consuming them. It is RocketMQ's tools group, which exists on every
     * broker. Browsing under an application's group would intercept notifications meant for that group's members.
     * RocketMQ sends a notification, such as an offset reset, only once.
     */
    public static final String TOOLS_GROUP = "TOOLS_CONSUMER";

    public ReadRequest(
            String group, Partition partition, long offset, Filter filter, int countMax, Duration waitAtMost) {
        this(group, partition, offset, filter, countMax, waitAtMost, null);
    }
}
