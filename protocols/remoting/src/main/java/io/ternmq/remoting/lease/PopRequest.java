package io.ternmq.remoting.lease;

import io.ternmq.broker.member.TopicSubscription;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.RemotingConnection;
import io.ternmq.shard.lease.LaneMember;
import org.jspecify.annotations.Nullable;

/**
 * A parsed POP request.
 *
 * @param group the consumer group
 * @param topic the topic
 * @param queueId the queue, or {@link LeaseRequest#ANY_QUEUE}
 * @param countMax the maximum number of messages
 * @param invisibleMs the invisible time
 * @param waitMs the long-poll time; 0 to return immediately
 * @param fromLatest whether a new group starts at the latest message if the first one is deleted or not recent
 * @param ordered whether to deliver one message per ordering group at a time
 * @param expressionType the filter language; empty for tags
 * @param expression the filter; empty for all messages
 * @param member the client's lane membership
 */
record PopRequest(
        String group,
        String topic,
        int queueId,
        int countMax,
        long invisibleMs,
        long waitMs,
        boolean fromLatest,
        boolean ordered,
        String expressionType,
        String expression,
        LaneMember member) {
    /** A placeholder for the id of RocketMQ's internal revive queue. */
    static final int REVIVE_QUEUE_UNORDERED = 0;
    /** The revive queue id that signals ordered consumption to clients. */
    static final int REVIVE_QUEUE_ORDERED = 999;

    private static final int FROM_LATEST = 1;

    static PopRequest read(RemotingFrame request, RemotingConnection connection) {
        return new PopRequest(
                request.getRequired("consumerGroup"),
                request.getRequired("topic"),
                request.getInt("queueId"),
                LeaseLimits.count(request.getInt("maxMsgNums")),
                request.getLong("invisibleTime"),
                LeaseLimits.waitMs(request.getLong("pollTime", 0)),
                request.getInt("initMode", 0) == FROM_LATEST,
                request.getBoolean("order", false),
                orEmpty(request.get("expType")),
                orEmpty(request.get("exp")),
                LaneFields.member(request, connection));
    }

    /**
     * Converts this to a broker request.
     *
     * @param withRetries whether to receive from the group's retry topic too
     */
    LeaseRequest toBrokerRequest(TopicSubscription topicSubscription, boolean withRetries) {
        return new LeaseRequest(
                group,
                topic,
                queueId,
                topicSubscription,
                false,
                ordered,
                withRetries,
                fromLatest,
                countMax,
                LeaseLimits.BYTES_MAX,
                invisibleMs,
                waitMs,
                member,
                null,
                null);
    }

    int reviveQueueId() {
        return ordered ? REVIVE_QUEUE_ORDERED : REVIVE_QUEUE_UNORDERED;
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
