package io.ternmq.cli.copy;

import io.ternmq.jdbc.topic.JdbcNames;

final class GroupTopics {
    static final String RETRIES = JdbcNames.RETRY_PREFIX;
    static final String DEAD_LETTERS = JdbcNames.DEAD_LETTER_PREFIX;

    private GroupTopics() {}

    static boolean isRetries(String topic) {
        return topic.startsWith(RETRIES);
    }

    static boolean isDeadLetters(String topic) {
        return topic.startsWith(DEAD_LETTERS);
    }

    static boolean contains(String topic) {
        return isRetries(topic) || isDeadLetters(topic);
    }
}
