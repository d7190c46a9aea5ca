package io.ternmq.jdbc.consume;

import io.ternmq.Filter;
import io.ternmq.engine.FilterRules;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.RowFilters;
import io.ternmq.protocol.filter.BadFilterException;
import io.ternmq.protocol.filter.SqlFilter;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The canonical text form of filters, for comparison. */
final class FilterText {

    private static final String SQL = "SQL ";

    private FilterText() {}

    /** Returns a text that does not depend on the order of the tags. */
    static String of(Filter filter) {
        return filter.kind() == Filter.Kind.SQL
                ? SQL + filter.expression()
                : Arrays.stream(filter.expression().split("\\|\\|", -1))
                        .map(String::strip)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(" || "));
    }

    static Filter parse(String text) {
        if (text.startsWith(SQL)) {
            try {
                var _ = SqlFilter.compile(text.substring(SQL.length()));
                return Filter.sql(text.substring(SQL.length()));
            } catch (BadFilterException notSql) { // a tag can begin like an SQL filter
                return Filter.tags(text);
            }
        }
        return Filter.tags(text);
    }

    static Predicate<MessageRow> compile(String text) {
        return RowFilters.by(parse(text));
    }

    static boolean matchesAll(String text) {
        return !text.startsWith(SQL) && FilterRules.matchesAll(Filter.tags(text));
    }

    static boolean covers(String wider, String other) {
        return FilterRules.covers(parse(wider), parse(other));
    }
}
