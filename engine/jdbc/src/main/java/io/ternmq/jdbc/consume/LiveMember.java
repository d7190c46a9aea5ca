package io.ternmq.jdbc.consume;

import java.util.Map;

/**
 * A member of a group in any live process.
 *
 * @param lane empty for none
 * @param filters by topic: tags, or {@code SQL} and an expression
 */
public record LiveMember(String group, String lane, String member, Map<String, String> filters) {}
