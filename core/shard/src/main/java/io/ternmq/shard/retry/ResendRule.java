package io.ternmq.shard.retry;

import io.ternmq.shard.catalog.GroupConfig;

/** The retry limit for messages that a consumer sends to its retry topic directly, after a send-back failed. */
public final class ResendRule {
    private ResendRule() {}

    /**
     * Returns whether the message must be dead-lettered.
     *
     * @param reconsumeTimes the retry count, including the upcoming retry. RocketMQ's 4.x orderly consumer does not
     *     include that retry, but it sends only messages whose retries are exhausted
     * @param retryMax the retry limit; negative to use the group's
     * @param inOrder whether the group consumes in order
     */
    public static boolean isExhausted(GroupConfig group, int reconsumeTimes, int retryMax, boolean inOrder) {
        int limit = retryMax >= 0 ? retryMax : group.retryMax();
        return reconsumeTimes > limit || (inOrder && reconsumeTimes == limit);
    }
}
