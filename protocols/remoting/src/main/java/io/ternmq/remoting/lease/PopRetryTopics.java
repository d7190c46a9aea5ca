package io.ternmq.remoting.lease;

import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.shard.catalog.Names;

/** Maps the POP retry topics that clients refer to onto the single retry topic that a group has in TernMQ. */
final class PopRetryTopics {
    private PopRetryTopics() {}

    /** Returns the marker that clients use for the queues of this topic. */
    static char markOf(String topic) {
        return Names.isRetryTopic(topic) ? ReceiptHandle.OF_RETRY_TOPIC : ReceiptHandle.OF_TOPIC;
    }

    /** Returns the topic that stores the message, given the marker and the topic name used by the client. */
    static String realTopic(char mark, String topic, String group) {
        return mark == ReceiptHandle.OF_TOPIC ? topic : Names.retryTopic(group);
    }
}
