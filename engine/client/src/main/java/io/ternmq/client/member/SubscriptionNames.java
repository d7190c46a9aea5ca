package io.ternmq.client.member;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.MemberOptions;

/**
 * Validates group and topic names on joining. Otherwise brokers would reject invalid names only later, on every
 * receive.
 */
final class SubscriptionNames {

    static final String RETRY_PREFIX = "%RETRY%";

    private static final int TOPIC_CHARS_MAX = 255;
    /** Leaves space for the retry topic's prefix. */
    private static final int GROUP_CHARS_MAX = TOPIC_CHARS_MAX - RETRY_PREFIX.length();

    private SubscriptionNames() {}

    static void check(MemberOptions options) {
        check("group", options.group(), GROUP_CHARS_MAX);
        options.topics().keySet().forEach(topic -> check("topic", topic, TOPIC_CHARS_MAX));
    }

    private static void check(String what, String name, int charsMax) {
        String problem = NameEscaping.problem(what, name, charsMax);
        if (problem != null) {
            throw new InvalidRequestException(problem);
        }
    }
}
