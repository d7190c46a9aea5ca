package io.ternmq.shard.lease;

import io.ternmq.protocol.message.HostAddress;
import org.jspecify.annotations.Nullable;

/**
 * An in-flight message, as shown to operators.
 *
 * @param attempts the delivery count
 * @param sinceMs the last delivery time in epoch milliseconds; 0 if it preceded a restart
 * @param untilMs when a held or delayed message becomes visible again
 * @param holder the last consumer; null if the delivery preceded a restart
 */
public record LeaseSnapshot(
        String topic,
        int queueId,
        long offset,
        int attempts,
        Status status,
        long sinceMs,
        long untilMs,
        @Nullable HostAddress holder) {
    public enum Status {
        /** A consumer is processing the message. */
        HELD,
        /** A consumer has set a new deadline. RocketMQ's clients also do that to ask for a retry. */
        EXTENDED,
        /** The consumer reported a failure. The message becomes visible again at the deadline. */
        DELAYED,
        /** Available for redelivery. */
        READY,
        /**
         * The lease is about to be closed: the message is acknowledged but waits for earlier messages of its ordering
         * key, or it is about to be dead-lettered.
         */
        ENDING
    }
}
