package io.ternmq.engine;

import io.ternmq.Filter;
import io.ternmq.protocol.filter.SqlFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Compares filters, and applies them outside an engine. */
public final class FilterRules {

    private FilterRules() {}

    public static boolean matchesAll(Filter filter) {
        List<String> tags = FilterTags.of(filter);
        return filter.kind() == Filter.Kind.TAG && (tags.isEmpty() || tags.contains("*"));
    }

    /** Returns whether the first filter is known to match all that the second does. */
    public static boolean covers(Filter wider, Filter other) {
        if (matchesAll(wider) || wider.equals(other)) {
            return true;
        }
        return wider.kind() == Filter.Kind.TAG
                && other.kind() == Filter.Kind.TAG
                && !matchesAll(other)
                && FilterTags.of(wider).containsAll(FilterTags.of(other));
    }

    /** Returns a text that does not depend on the order of the tags. */
    public static String canonical(Filter filter) {
        return filter.kind() == Filter.Kind.SQL
                ? "SQL " + filter.expression()
                : String.join(" || ", FilterTags.of(filter).stream().sorted().toList());
    }

    /** @param filter one that an engine has accepted */
    public static Predicate<StoredMessage> compile(Filter filter) {
        if (filter.kind() == Filter.Kind.SQL) {
            SqlFilter condition = SqlFilter.compile(filter.expression());
            return message -> {
                Map<String, String> all = new HashMap<>(message.properties());
                all.putAll(message.reserved());
                return condition.matches(all);
            };
        }
        List<String> tags = FilterTags.of(filter);
        return matchesAll(filter)
                ? message -> true
                : message -> message.headers().tag().filter(tags::contains).isPresent();
    }
}
