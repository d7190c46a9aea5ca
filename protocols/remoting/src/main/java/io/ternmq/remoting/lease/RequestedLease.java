package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.TopicRoutes;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import org.jspecify.annotations.Nullable;

/**
 * The lease that a request refers to.
 *
 * @param handle the client's receipt handle
 * @param lease the shard's handle for the same lease
 */
record RequestedLease(ReceiptHandle handle, LeaseHandle lease) {
    /** Parses the lease, or sends an error response and returns null if the handle or topic is invalid. */
    static @Nullable RequestedLease read(RemotingFrame request, TopicRoutes routes, Exchange exchange) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        long offset = request.getLong("offset");
        String text = request.getRequired("extraInfo");
        ReceiptHandle handle = ReceiptHandle.parse(text);
        if (handle == null) {
            exchange.respond(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "extraInfo: '" + text + "' (expected: " + ReceiptHandle.EXPECTED + ")");
        } else if (handle.queueId() != queueId || handle.offset() != offset) {
            exchange.respond(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "extraInfo: '" + text + "' (expected: a handle for queueId " + queueId + " and offset " + offset
                            + ")");
        } else {
            String realTopic = PopRetryTopics.realTopic(handle.mark(), topic, group);
            if (routes.exists(realTopic)) {
                return new RequestedLease(
                        handle, LeaseHandle.of(group, realTopic, queueId, handle.popTimeMs(), offset));
            }
            exchange.respond(ResponseCode.TOPIC_NOT_EXIST, "the topic '" + realTopic + "' does not exist");
        }
        return null;
    }
}
