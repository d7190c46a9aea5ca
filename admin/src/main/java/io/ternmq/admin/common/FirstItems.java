package io.ternmq.admin.common;

import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * The beginning of a list that has no cursor, such as a ranking.
 *
 * @param truncated whether there are more items, or may be
 */
public record FirstItems<T>(List<T> items, boolean truncated) {
    /** @param first returns up to the given number of items, which is at most {@link Page#LIMIT_MAX} */
    public static <T> FirstItems<T> of(int countMax, IntFunction<List<T>> first) {
        return cut(first.apply(oneMore(countMax)), countMax, false);
    }

    /** Like {@link #of}, for a list that also ends at a {@link PageSize}. */
    public static FirstItems<MessageView> ofMessages(int countMax, IntFunction<List<MessageView>> first) {
        List<MessageView> found = first.apply(oneMore(countMax));
        return cut(found, countMax, PageSize.mayBeFull(found));
    }

    /** Like {@link #of}, for a list of delayed messages, which also ends if there are too many to examine. */
    public static FirstItems<TimerAdmin.TimedMessage> ofDelayed(int countMax, IntFunction<TimerAdmin.Listing> first) {
        TimerAdmin.Listing next = first.apply(oneMore(countMax));
        return cut(next.messages(), countMax, !next.complete());
    }

    private static int oneMore(int countMax) {
        PageSize.checkCount(countMax);
        return Math.min(countMax + 1, Page.LIMIT_MAX);
    }

    private static <T> FirstItems<T> cut(List<T> found, int countMax, boolean isIncomplete) {
        return new FirstItems<>(
                found.subList(0, Math.min(countMax, found.size())), isIncomplete || found.size() >= oneMore(countMax));
    }

    public <R> FirstItems<R> map(Function<T, R> view) {
        return new FirstItems<>(items.stream().map(view).toList(), truncated);
    }
}
