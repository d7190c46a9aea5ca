package io.ternmq.jdbc.consume;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.RowFilters;
import java.util.Arrays;
import java.util.List;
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

    static Predicate<MessageRow> compile(String text) {
        try {
            return RowFilters.by(text.startsWith(SQL) ? Filter.sql(text.substring(SQL.length())) : Filter.tags(text));
        } catch (InvalidRequestException notSql) { // a tag can begin like an SQL filter
            return RowFilters.by(Filter.tags(text));
        }
    }

    static boolean matchesAll(String text) {
        return covers(text, "*");
    }

    /** Returns whether the first filter is known to match all that the second does. */
    static boolean covers(String wider, String other) {
        if (wider.startsWith(SQL)) {
            return wider.equals(other);
        }
        List<String> tags = tags(wider);
        return wider.isEmpty() || tags.contains("*") || (!other.startsWith(SQL) && tags.containsAll(tags(other)));
    }

    private static List<String> tags(String text) {
        return List.of(text.split(" \\|\\| ", -1));
    }
}
