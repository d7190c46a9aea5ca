package io.ternmq.jdbc.consume;

import io.ternmq.Filter;
import java.util.Arrays;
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
}
