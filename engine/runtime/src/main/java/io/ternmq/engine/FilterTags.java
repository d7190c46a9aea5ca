package io.ternmq.engine;

import io.ternmq.Filter;
import java.util.Arrays;
import java.util.List;

/** Parses tag expressions such as {@code paid || shipped}. */
public final class FilterTags {
    private FilterTags() {}

    /** Returns the distinct tags in the order written; empty if the filter does not select by tag. */
    public static List<String> of(Filter filter) {
        boolean isAll = filter.expression().trim().equals("*");
        return filter.kind() != Filter.Kind.TAG || isAll
                ? List.of()
                : Arrays.stream(filter.expression().split("\\|\\|"))
                        .map(String::trim)
                        .filter(tag -> !tag.isEmpty())
                        .distinct()
                        .toList();
    }
}
