package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.ScanCursor;
import io.ternmq.node.ShardHandle;
import io.ternmq.shard.catalog.Topic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Pages through the messages of all shards in store-time order. Each shard returns a full page, and the pages are
 * merge-sorted. The combined cursor holds one cursor per shard.
 *
 * @param message extracts the message from an item
 */
record MessagePages<T>(ShardCalls calls, Function<T, MessageView> message, boolean isNewestFirst) {
    static final String SEPARATOR = "~";

    /** The cursor of a shard that has no more messages. */
    private static final String END = "-";

    /** Returns the cursor of each shard, in a list that may be changed. */
    static List<String> split(String cursor, int shardCount) {
        List<String> cursors =
                cursor.isEmpty() ? Collections.nCopies(shardCount, "") : List.of(cursor.split(SEPARATOR, -1));
        if (cursors.size() != shardCount) {
            throw AdminException.invalidCursor(cursor);
        }
        return new ArrayList<>(cursors);
    }

    Page<T> merge(BiFunction<AdminAreas, Page.Request, Page<T>> read, Page.Request page) {
        List<String> cursors = split(page.after(), calls.shards().size());
        List<ShardCalls.Part<Page<T>>> parts = new ArrayList<>();
        List<ShardHandle> open = new ArrayList<>();
        for (ShardHandle shard : calls.shards()) {
            if (cursors.get(shard.number()).equals(END)) {
                parts.add(new ShardCalls.Part<>(shard, new Page<T>(List.of(), null), null));
            } else {
                open.add(shard);
            }
        }
        parts.addAll(calls.each(
                open,
                (shard, admin) -> read.apply(admin, new Page.Request(cursors.get(shard.number()), page.limit()))));
        parts.stream()
                .filter(ShardCalls.Part::isNotFound)
                .forEach(part -> cursors.set(part.shard().number(), END));
        List<Source> sources = calls.successful(parts).stream()
                .map(part -> new Source(part.shard(), part.value()))
                .toList();
        List<T> items = new ArrayList<>();
        for (Source next = next(sources); next != null && items.size() < page.limit(); next = next(sources)) {
            items.add(next.rest.remove());
        }
        for (Source source : sources) {
            cursors.set(source.shard.number(), source.cursor(cursors.get(source.shard.number())));
        }
        boolean hasMore = sources.stream().anyMatch(source -> !source.rest.isEmpty() || source.page.next() != null);
        long unexamined = sources.stream()
                .mapToLong(source -> source.rest.size() + Objects.requireNonNullElse(source.page.unexamined(), 0L))
                .sum();
        return hasMore ? new Page<>(items, String.join(SEPARATOR, cursors), unexamined) : new Page<>(items, null);
    }

    /** Returns the source of the next message; null if there is none, or if a shard must be read again to decide. */
    private @Nullable Source next(List<Source> sources) {
        if (sources.stream().anyMatch(source -> source.rest.isEmpty() && source.page.next() != null)) {
            return null;
        }
        Comparator<Source> oldestFirst = Comparator.comparing(
                source -> message.apply(source.rest.element()).stored());
        return sources.stream()
                .filter(source -> !source.rest.isEmpty())
                .min(isNewestFirst ? oldestFirst.reversed() : oldestFirst)
                .orElse(null);
    }

    /** A page from one shard, with the items that have not been merged yet. */
    private final class Source {
        private final ShardHandle shard;
        private final Page<T> page;
        private final ArrayDeque<T> rest;

        Source(ShardHandle shard, Page<T> page) {
            this.shard = shard;
            this.page = page;
            this.rest = new ArrayDeque<>(page.items());
        }

        /**
         * Returns the cursor at which this shard continues after the messages that were taken from its page.
         * {@code start} is the cursor with which that page was read.
         */
        String cursor(String start) {
            if (rest.isEmpty()) {
                return Objects.requireNonNullElse(page.next(), END);
            }
            Map<Integer, Long> positions = new HashMap<>(ScanCursor.parse(start).offsets());
            page.items().forEach(item -> place(positions, item, !isNewestFirst));
            positions.putAll(ScanCursor.parse(Objects.requireNonNullElse(page.next(), ""))
                    .offsets());
            rest.descendingIterator().forEachRemaining(item -> place(positions, item, isNewestFirst));
            return new ScanCursor(positions).text();
        }

        /**
         * Stores the item's offset in {@code positions}, keyed by queue number. Stores the offset plus one if
         * {@code isAbove} is true.
         */
        private void place(Map<Integer, Long> positions, T item, boolean isAbove) {
            MessageView at = message.apply(item);
            Topic topic = shard.catalog().topic(at.topic());
            if (topic != null && topic.hasQueue(at.partition())) {
                positions.put(topic.queueNo(at.partition()), at.offset() + (isAbove ? 1 : 0));
            }
        }
    }
}
