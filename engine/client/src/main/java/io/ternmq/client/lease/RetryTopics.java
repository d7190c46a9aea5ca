package io.ternmq.client.lease;

import io.ternmq.protocol.remoting.ReceiptHandle;

/**
 * The names of POP retry topics, which combine group and topic. Older and newer RocketMQ brokers use different
 * separators.
 */
final class RetryTopics {

    private static final String PREFIX = "%RETRY%";

    private RetryTopics() {}

    /**
     * Returns the character that encodes the kind of topic in a receipt handle: an ordinary topic, or one of the two
     * kinds of retry topic.
     */
    static char markOf(String topic) {
        if (!topic.startsWith(PREFIX)) {
            return ReceiptHandle.OF_TOPIC;
        }
        return topic.indexOf('+') < 0 ? ReceiptHandle.OF_RETRY_TOPIC : ReceiptHandle.OF_RETRY_TOPIC_V2;
    }

    static String realTopic(char mark, String topic, String group) {
        return switch (mark) {
            case ReceiptHandle.OF_RETRY_TOPIC -> PREFIX + group + '_' + topic;
            case ReceiptHandle.OF_RETRY_TOPIC_V2 -> PREFIX + group + '+' + topic;
            default -> topic;
        };
    }
}
