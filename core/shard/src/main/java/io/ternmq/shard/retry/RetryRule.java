package io.ternmq.shard.retry;

import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.delay.DelayLevels;

/**
 * RocketMQ's rules for a message that a consumer sent back: each retry is delayed by the group's policy, and the
 * message is dead-lettered after the last one.
 */
public final class RetryRule {
    private RetryRule() {}

    /**
     * The message's next destination.
     *
     * @param topic the group's retry or dead-letter topic
     * @param delayMs from now; 0 for no delay
     * @param reconsumeTimes the reconsume count of the copy
     */
    public record Destination(String topic, long delayMs, int reconsumeTimes) {
        public boolean isDeadLetter() {
            return topic.startsWith(Names.DEAD_LETTER_PREFIX);
        }
    }

    /**
     * Chooses the destination.
     *
     * @param reconsumeTimes the number of previous retries
     * @param requestedLevel the requested delay level: negative to dead-letter immediately, 0 to use the group's policy
     * @param retryMax the retry limit; negative to use the group's
     */
    public static Destination decide(GroupConfig group, int reconsumeTimes, int requestedLevel, int retryMax) {
        int limit = retryMax >= 0 ? retryMax : group.retryMax();
        if (reconsumeTimes >= limit || requestedLevel < 0) {
            return new Destination(Names.deadLetterTopic(group.name()), 0, reconsumeTimes);
        }
        long delayMs = requestedLevel == 0
                ? group.retryPolicy().delayMs(reconsumeTimes)
                : DelayLevels.delayMs(DelayLevels.clamp(requestedLevel));
        return new Destination(Names.retryTopic(group.name()), delayMs, reconsumeTimes + 1);
    }
}
