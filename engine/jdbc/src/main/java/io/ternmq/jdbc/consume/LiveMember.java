package io.ternmq.jdbc.consume;

import java.util.Map;

/**
 * A member of a group in any live process.
 *
 * @param lane the canary lane; empty for a regular consumer
 * @param filters by topic: tags, or {@code SQL} and an expression
 */
public record LiveMember(
        String group,
        String lane,
        String member,
        Map<String, String> filters,
        boolean isByOffset,
        Map<String, String> settings) {}
