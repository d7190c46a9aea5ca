package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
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
 * Lists and updates topics or groups across shards. The metadata shard defines each topic or group, and every shard
 * holds a part of it under the same name.
 */
record Replicated<V>(ShardCalls calls, Function<V, String> name, BinaryOperator<V> merge) {
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final int ROUNDS_MAX = 100;

    /**
     * Returns a merged page, sorted by name. Reading one page from each shard is enough, because all shards sort by
     * name.
     */
    Page<V> byName(BiFunction<AdminAreas, Page.Request, Page<V>> list, Page.Request page) {
        List<Page<V>> pages = calls.all(admin -> list.apply(admin, page)).toList();
        List<V> all = Merges.byKey(pages.stream().flatMap(part -> part.items().stream()), name, merge);
        List<V> items = all.subList(0, Math.min(page.limit(), all.size()));
        boolean hasMore = all.size() > items.size() || pages.stream().anyMatch(part -> part.next() != null);
        return new Page<>(items, hasMore ? name.apply(items.get(items.size() - 1)) : null);
    }

    /**
     * Returns a merged page, sorted by a value. Reads all items, because an item that ranks last in one shard may rank
     * first once the values of all shards are merged.
     */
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
     * Deletes a topic or group in the metadata shard, and waits until every shard has applied that deletion. Stores
     * nothing while a shard is unreachable, because nobody can know what that shard would lose.
     *
     * @return whether any shard had the topic or group
     */
    <S> boolean remove(Function<AdminAreas, Boolean> remove, Function<AdminAreas, S> settings) {
        List<ShardCalls.Part<S>> parts = calls.each(settings);
        ShardCalls.requireResponses(parts);
        boolean isKnown = parts.stream().anyMatch(ShardCalls.Part::isSuccess);
        boolean existed = remove.apply(calls.metadata());
        DeferredChanges deferred = calls.deferred();
        if (deferred == null) {
            calls.push().deletions();
        } else {
            deferred.addDeletion();
        }
        return existed || isKnown;
    }

    /** Creates or changes a topic or group in the metadata shard, which refuses while its deletion is unfinished. */
    <T> T put(Function<AdminAreas, T> change) {
        try {
            return change.apply(calls.metadata());
        } catch (AdminException rejection) {
            if (rejection.kind() != AdminException.Kind.BUSY) {
                throw rejection;
            }
            try {
                calls.push().deletions();
            } catch (AdminException unfinished) {
                rejection.addSuppressed(unfinished);
                throw rejection;
            }
            return change.apply(calls.metadata());
        }
    }

    /**
     * Waits until a change to a topic or group has spread from the metadata shard to all other
     * shards. Shards that still differ after a few seconds are recorded as missing from the result; they catch up
     * later.
     *
     * @return whether all reachable shards match the metadata shard
     */
    <S> boolean awaitReplication(String changedName, Function<AdminAreas, S> settings) {
        DeferredChanges deferred = calls.deferred();
        if (deferred != null) {
            deferred.add(changedName);
            return false;
        }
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
            if (round == 1) {
                calls.push()
                        .definitions(
                                List.of(changedName),
                                lagging.stream()
                                        .filter(part -> !part.isUnreachable())
                                        .map(ShardCalls.Part::shard)
                                        .toList());
            } else {
                LockSupport.parkNanos(ROUND_NS);
            }
        }
    }

    /**
     * Waits for a change to be replicated and returns the view merged over all shards. If other shards still lag,
     * returns the metadata shard's view instead.
     */
    <S> V changed(V changed, Function<AdminAreas, S> settings, Function<AdminAreas, V> view) {
        return awaitReplication(name.apply(changed), settings) ? calls.merged(view, merge) : changed;
    }
}
