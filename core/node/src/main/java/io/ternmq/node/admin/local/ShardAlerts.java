package io.ternmq.node.admin.local;

import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertMetric;
import java.util.Collection;

/** The alerts of the metadata shard. The module {@code alert} implements them. */
public interface ShardAlerts extends AlertAdmin {
    /**
     * Validates an alert channel from a definitions document. Such a document contains no secrets.
     *
     * @return false if the channel cannot be created because its address is a secret
     */
    boolean canImport(String name, ChannelChange channel);

    /** Throws unless channels and rules of all these names fit the limits. */
    void requireCapacity(Collection<String> channelNames, Collection<String> ruleNames);

    /** Returns whether a rule may watch the metric. */
    boolean supports(AlertMetric metric);
}
