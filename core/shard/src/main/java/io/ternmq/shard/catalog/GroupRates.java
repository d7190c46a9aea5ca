package io.ternmq.shard.catalog;

import io.ternmq.protocol.limit.Rate;

/**
 * A group's delivery rate limits, read from its attributes.
 *
 * @param group the limit for all members together
 * @param client the limit for each connection
 */
public record GroupRates(Rate group, Rate client) {
    public static final String MESSAGES = "limit.messages-per-second";

    public static final String BYTES = "limit.bytes-per-second";

    public static final String CLIENT_MESSAGES = "limit.client-messages-per-second";

    public static final String CLIENT_BYTES = "limit.client-bytes-per-second";

    public static final GroupRates UNLIMITED = new GroupRates(Rate.UNLIMITED, Rate.UNLIMITED);

    /** @throws IllegalArgumentException if a rate attribute is invalid */
    public static GroupRates of(GroupConfig group) {
        if (group.attributes().isEmpty()) {
            return UNLIMITED;
        }
        return new GroupRates(
                new Rate(value(group, MESSAGES), value(group, BYTES)),
                new Rate(value(group, CLIENT_MESSAGES), value(group, CLIENT_BYTES)));
    }

    public boolean isUnlimited() {
        return group.isUnlimited() && client.isUnlimited();
    }

    private static long value(GroupConfig group, String name) {
        String text = group.attributes().get(name);
        if (text == null) {
            return 0;
        }
        try {
            long value = Long.parseLong(text);
            if (value > 0) {
                return value;
            }
        } catch (NumberFormatException e) {
            // rejected below
        }
        throw new IllegalArgumentException(name + ": '" + text + "' (expected: an integer, 1 or more)");
    }
}
