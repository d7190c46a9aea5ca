package io.ternmq.node.messaging;

import io.ternmq.admin.WireName;
import io.ternmq.protocol.receive.LeaseHandle;

/**
 * Identifies the lease of one message.
 *
 * @param topic the topic that stores the message, which may be the group's retry topic
 * @param popTimeMs when the message was delivered or its lease last extended
 */
public record LeaseId(
        int shard,
        String group,
        String topic,
        @WireName("partition") int queueId,
        long offset,
        long popTimeMs) {
    /** Returns the lease that replaces this one after an extension. */
    public LeaseId withPopTime(long newPopTimeMs) {
        return new LeaseId(shard, group, topic, queueId, offset, newPopTimeMs);
    }

    LeaseHandle handle() {
        return LeaseHandle.of(group, topic, queueId, popTimeMs, offset);
    }
}
