package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.TopicRoutes;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;

/** The lease that a request refers to. */
record RequestedLease(ReceiptHandle handle, LeaseHandle lease) {
    /** @throws RejectedException if the handle or topic is invalid */
    static RequestedLease read(RemotingFrame request, TopicRoutes routes) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        long offset = request.getLong("offset");
        String text = request.getRequired("extraInfo");
        ReceiptHandle handle = ReceiptHandle.parse(text);
        if (handle == null || handle.queueId() != queueId || handle.offset() != offset) {
            String expected = handle == null
                    ? ReceiptHandle.EXPECTED
                    : "a handle for queueId " + queueId + " and offset " + offset;
            throw new RejectedException(
                    ErrorCode.BAD_MESSAGE, "extraInfo: '" + text + "' (expected: " + expected + ")");
        }
        String realTopic = PopRetryTopics.realTopic(handle.mark(), topic, group);
        if (!routes.exists(realTopic)) {
            throw new RejectedException(ErrorCode.UNKNOWN_TOPIC, "the topic '" + realTopic + "' does not exist");
        }
        return new RequestedLease(handle, LeaseHandle.of(group, realTopic, queueId, handle.popTimeMs(), offset));
    }
}
