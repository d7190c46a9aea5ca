package io.ternmq.remoting.lease;

import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.lease.LeaseHandle;
import io.ternmq.shard.lease.QueueRef;
import org.jspecify.annotations.Nullable;

/**
 * The lease that a request refers to.
 *
 * @param handle the client's receipt handle
 * @param lease the shard's handle for the same lease
 */
record RequestedLease(ReceiptHandle handle, LeaseHandle lease) {
    /** Parses the lease, or sends an error response and returns null if the handle or topic is invalid. */
    static @Nullable RequestedLease read(RemotingFrame request, RemotingContext context, Exchange exchange) {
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
            LeaseHandle lease = lease(handle, group, topic);
            if (context.catalog().topic(lease.queue().topic()) != null) {
                return new RequestedLease(handle, lease);
            }
            exchange.respond(
                    ResponseCode.TOPIC_NOT_EXIST, "the topic '" + lease.queue().topic() + "' does not exist");
        }
        return null;
    }

    private static LeaseHandle lease(ReceiptHandle handle, String group, String topic) {
        String realTopic = PopRetryTopics.realTopic(handle.mark(), topic, group);
        QueueRef queue = new QueueRef(group, realTopic, handle.queueId());
        return new LeaseHandle(queue, new long[] {handle.offset()}, handle.popTimeMs());
    }
}
