package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.Merges;
import io.ternmq.admin.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Topics or groups: the metadata shard defines them, and every shard has a part of each under the same name.
 *
 * @param <V> the view of one
 */
record Replicated<V>(ShardCalls calls, Function<V, String> name, BinaryOperator<V> merge) {
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final int ROUNDS_MAX = 100;

    /** One page of each shard is enough, because all sort by the same names. */
    Page<V> byName(BiFunction<AdminAreas, Page.Request, Page<V>> list, Page.Request page) {
        List<Page<V>> pages = calls.all(admin -> list.apply(admin, page)).toList();
        List<V> all = Merges.byKey(pages.stream().flatMap(part -> part.items().stream()), name, merge);
        List<V> items = all.subList(0, Math.min(page.limit(), all.size()));
        boolean hasMore = all.size() > items.size() || pages.stream().anyMatch(part -> part.next() != null);
        return new Page<>(items, hasMore ? name.apply(items.get(items.size() - 1)) : null);
    }

    /** Reads all items, because the last in one shard may be the first in the cluster. */
    Page<V> byValue(
            BiFunction<AdminAreas, Page.Request, Page<V>> listByName, ToDoubleFunction<V> value, Page.Request page) {
        List<V> all = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            Page<V> part = byName(listByName, new Page.Request(cursor, Page.LIMIT_MAX));
            all.addAll(part.items());
            cursor = part.next();
        }
        return Page.byValue(all, value, name, page);
    }

    /**
     * Waits until all shards have the metadata shard's settings, or lack them as it does. Those that still lag after
     * a few seconds count as missing; they catch up later.
     *
     * @return whether all reachable shards have them
     */
    <S> boolean awaitReplication(Function<AdminAreas, S> settings) {
        for (int round = 1; ; round++) {
            List<ShardCalls.Part<S>> parts = calls.each(settings);
            S expected = parts.get(0).result();
            List<ShardCalls.Part<S>> lagging = parts.stream()
                    .filter(part -> part.isUnreachable() || !Objects.equals(part.result(), expected))
                    .toList();
            boolean isReplicated = lagging.stream().allMatch(ShardCalls.Part::isUnreachable);
            if (isReplicated || round == ROUNDS_MAX || parts.get(0).isUnreachable()) {
                lagging.forEach(part -> calls.addMissing(part.shard()));
                return isReplicated;
            }
            LockSupport.parkNanos(ROUND_NS);
        }
    }

    /** Returns the merged view after a change, or the metadata shard's if the others lag. */
    <S> V changed(V changed, Function<AdminAreas, S> settings, Function<AdminAreas, V> view) {
        return awaitReplication(settings) ? calls.merged(view, merge) : changed;
    }
}
