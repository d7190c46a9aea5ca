package io.ternmq.admin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * One page of a list.
 *
 * @param next the cursor of the next page; null on the last page
 * @param unexamined how many offsets a scan of messages still has before it; null for other lists
 */
public record Page<T>(
        List<T> items, @Nullable String next, @Nullable Long unexamined) {
    public static final int LIMIT_MAX = 1_000;

    public Page {
        items = List.copyOf(items);
    }

    public Page(List<T> items, @Nullable String next) {
        this(items, next, null);
    }

    public <R> Page<R> withItems(List<R> others) {
        return new Page<>(others, next, unexamined);
    }

    /**
     * @param after the {@link Page#next} of the previous page; empty for the first page
     * @param limit 1 to {@value #LIMIT_MAX}
     */
    public record Request(String after, int limit) {
        public static Request first(int limit) {
            return new Request("", limit);
        }

        public Request {
            if (limit < 1 || limit > LIMIT_MAX) {
                throw AdminException.invalid("limit: " + limit + " (expected: 1.." + LIMIT_MAX + ")");
            }
        }
    }

    /** Selects a page in name order from an unsorted collection, without sorting all of it. */
    public static <S> Page<S> byName(Collection<S> all, Function<S, String> name, Request request) {
        Comparator<S> order = Comparator.comparing(name);
        PriorityQueue<S> first = new PriorityQueue<>(request.limit + 1, order.reversed());
        for (S item : all) {
            if (name.apply(item).compareTo(request.after) > 0) {
                first.add(item);
                if (first.size() > request.limit + 1) {
                    first.poll();
                }
            }
        }
        List<S> items = new ArrayList<>(first);
        items.sort(order);
        if (items.size() <= request.limit) {
            return new Page<>(items, null);
        }
        List<S> part = items.subList(0, request.limit);
        return new Page<>(part, name.apply(part.get(part.size() - 1)));
    }

    private record Ranked<S>(S item, double value, String name) {
        static final Comparator<Ranked<?>> HIGHEST_FIRST =
                Comparator.<Ranked<?>>comparingDouble(one -> -one.value).thenComparing(Ranked::name);

        String cursor() {
            return Double.toString(value) + ' ' + name;
        }
    }

    /**
     * Selects a page in descending order of value. An item whose value changes between pages may be missed or
     * repeated.
     */
    public static <S> Page<S> byValue(
            Collection<S> all, ToDoubleFunction<S> value, Function<S, String> name, Request request) {
        Ranked<?> last = request.after.isEmpty() ? null : ranked(request.after);
        List<Ranked<S>> ranking = all.stream()
                .map(item -> new Ranked<>(item, value.applyAsDouble(item), name.apply(item)))
                .filter(one -> last == null || Ranked.HIGHEST_FIRST.compare(one, last) > 0)
                .sorted(Ranked.HIGHEST_FIRST)
                .limit(request.limit + 1L)
                .toList();
        boolean isLast = ranking.size() <= request.limit;
        List<Ranked<S>> part = isLast ? ranking : ranking.subList(0, request.limit);
        return new Page<>(
                part.stream().map(Ranked::item).toList(),
                isLast ? null : part.get(part.size() - 1).cursor());
    }

    private static Ranked<String> ranked(String cursor) {
        int blank = cursor.indexOf(' ');
        try {
            return new Ranked<>(
                    "", Double.parseDouble(cursor.substring(0, Math.max(0, blank))), cursor.substring(blank + 1));
        } catch (NumberFormatException e) {
            throw AdminException.invalidCursor(cursor);
        }
    }

    public static <T> List<T> all(Function<Request, Page<T>> pages) {
        List<T> items = new ArrayList<>();
        String after = "";
        while (after != null) {
            Page<T> page = pages.apply(new Request(after, LIMIT_MAX));
            items.addAll(page.items());
            after = page.next();
        }
        return items;
    }

    public <R> Page<R> map(Function<T, R> view) {
        return withItems(items.stream().map(view).toList());
    }
}
