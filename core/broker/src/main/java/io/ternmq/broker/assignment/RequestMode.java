package io.ternmq.broker.assignment;

import io.ternmq.protocol.naming.SettingKey;

/**
 * How a group's members fetch a topic's messages. Stored as a setting in the log.
 *
 * @param byLease true for POP, false for PULL
 * @param sharedCount for POP, the number of other members that a member shares its queues with; 0 for all
 */
record RequestMode(boolean byLease, int sharedCount) {
    static final RequestMode BY_OFFSET = new RequestMode(false, 0);

    static final String POP = "POP";
    static final String PULL = "PULL";
    private static final String NAMESPACE = "TERN_MESSAGE_REQUEST_MODE";
    private static final char SEPARATOR = ' ';

    /** Returns the setting key. The separator is safe because topic and group names contain no spaces. */
    static SettingKey key(String topic, String group) {
        return new SettingKey(NAMESPACE, topic + SEPARATOR + group);
    }

    String wireName() {
        return byLease ? POP : PULL;
    }

    String encode() {
        return wireName() + SEPARATOR + sharedCount;
    }

    /** Parses a setting value. A malformed value yields the default. */
    static RequestMode decode(String value) {
        String prefix = POP + SEPARATOR;
        if (!value.startsWith(prefix)) {
            return BY_OFFSET;
        }
        try {
            return new RequestMode(true, Integer.parseInt(value.substring(prefix.length())));
        } catch (NumberFormatException e) {
            return BY_OFFSET;
        }
    }
}
