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

    private SubscriptionNames() {}

    static void check(MemberOptions options) {
        check("group", options.group(), NameEscaping.GROUP_CHARS_MAX);
        options.topics().keySet().forEach(topic -> check("topic", topic, NameEscaping.STORED_CHARS_MAX));
    }

    private static void check(String what, String name, int charsMax) {
        String problem = NameEscaping.problem(what, name, charsMax);
        if (problem != null) {
            throw new InvalidRequestException(problem);
        }
    }
}
