package io.ternmq.remoting.lease;

import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.remoting.ReceiptHandle;

/** Maps the POP retry topics that clients refer to onto the single retry topic that a group has in TernMQ. */
final class PopRetryTopics {
    private PopRetryTopics() {}

    /**
     * Returns the topic that stores the message. {@code mark} says whether that is {@code topic} or the retry topic.
     */
    static String realTopic(char mark, String topic, String group) {
        return LeaseHandle.storedTopic(group, topic, mark != ReceiptHandle.OF_TOPIC);
    }
}
