package io.ternmq.jdbc.message;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.protocol.filter.BadFilterException;
import io.ternmq.protocol.filter.SqlFilter;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compiles message filters to row predicates. */
public final class RowFilters {

    private static final String EVERYTHING = "*";

    private RowFilters() {}

    /**
     * Returns a thread-safe predicate for the filter.
     *
     * @throws InvalidRequestException if the filter is invalid
     */
    public static Predicate<MessageRow> by(Filter filter) {
        if (filter.kind() == Filter.Kind.SQL) {
            try {
                SqlFilter condition = SqlFilter.compile(filter.expression());
                return row -> condition.matches(row.all());
            } catch (BadFilterException e) {
                throw new InvalidRequestException("filter: " + e.getMessage(), e);
            }
        }
        Set<String> tags = Arrays.stream(filter.expression().split("\\|\\|", -1))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
        return tags.isEmpty() || tags.contains(EVERYTHING)
                ? row -> true
                : row -> tags.contains(row.all().getOrDefault(PropertyNames.TAGS, ""));
    }
}
