package io.ternmq.http.api;

import io.ternmq.admin.Page;
import io.ternmq.admin.common.FirstItems;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One page of the results of a search.
 *
 * @param paused true if the search has stopped before it filled the page or reached the end; otherwise null
 * @param undecoded how many records the search could not look into; null for none
 * @param truncated true if a search without a cursor may have more results; otherwise null
 * @param unexamined how many offsets a paused search still has before it; otherwise null
 */
record SearchPage<T>(
        List<T> items,
        @Nullable String next,
        @Nullable Boolean paused,
        @Nullable Integer undecoded,
        @Nullable Boolean truncated,
        @Nullable Long unexamined) {
    static <T> SearchPage<T> of(FirstItems<T> first) {
        return new SearchPage<>(first.items(), null, null, null, first.truncated() ? true : null, null);
    }

    static <T> SearchPage<T> of(Page<T> page, Page.Request request, boolean isFiltered, int undecoded) {
        boolean isPaused = isFiltered && page.next() != null && page.items().size() < request.limit();
        return new SearchPage<>(
                page.items(),
                page.next(),
                isPaused ? true : null,
                undecoded == 0 ? null : undecoded,
                null,
                isPaused ? page.unexamined() : null);
    }

    <R> SearchPage<R> map(Function<T, R> view) {
        return new SearchPage<>(items.stream().map(view).toList(), next, paused, undecoded, truncated, unexamined);
    }
}
