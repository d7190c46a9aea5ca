package io.ternmq.mqtt.session;

import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.pubsub.PagedMap;
import io.ternmq.pubsub.RetainedRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the retained messages still to be delivered to one subscription. It skips those published after the
 * subscription, because they are delivered in order as live messages. Event loop only.
 */
final class RetainedMatches {
    private static final int HEAP_BYTES = 300;

    /** Limits how long one poll keeps the event loop busy. */
    static final int SLICES_PER_POLL = 16;

    private final RetainedIndex index;
    private final SubscriptionOptions options;
    private final Predicate<String> isPermitted;
    private final Predicate<RetainedRef> isLater;

    /** The filter's levels before its first wildcard. */
    private final String parent;

    /** The filter's text before its first wildcard, such as {@code a/} for {@code a/#}; null without wildcards. */
    private final @Nullable String prefix;

    private boolean isParentDue;
    private int sliceCount;
    private @Nullable String next;

    RetainedMatches(RetainedIndex index, SubscriptionOptions options, Predicate<String> isPermitted) {
        this.index = index;
        this.options = options;
        this.isPermitted = isPermitted;
        this.isLater = index.publishedLater();
        String filter = options.filter();
        int wildcard = filter.indexOf('+') < 0 ? filter.indexOf('#') : filter.indexOf('+');
        this.prefix = wildcard < 0 ? null : filter.substring(0, wildcard);
        this.parent = wildcard < 0 ? filter : filter.substring(0, Math.max(0, wildcard - 1));
        this.isParentDue = (wildcard < 0 || filter.charAt(wildcard) == '#')
                && (!index.isKnown(parent) || index.get(parent) != null);
        this.next = index.isEmpty() ? null : prefix;
    }

    int qos() {
        return options.qos();
    }

    boolean isEmpty() {
        return next == null && !isParentDue;
    }

    /** Returns how many slices of the index the last poll has read. */
    int sliceCount() {
        return sliceCount;
    }

    /** Returns whether {@link #poll} makes no progress until a {@link #load}. */
    boolean needsPage() {
        return isParentDue
                ? !index.isKnown(parent)
                : next != null && !index.pages().isLoaded(next);
    }

    /** Returns a key for each page that the next poll may need, in order. */
    Stream<String> pages() {
        String start = prefix;
        return Stream.concat(
                isParentDue && !index.isKnown(parent) ? Stream.of(parent) : Stream.empty(),
                next == null || start == null
                        ? Stream.empty()
                        : index.pages().pagesFrom(next).limit(SLICES_PER_POLL).takeWhile(key -> key.startsWith(start)));
    }

    /** Like {@link PagedMap#load(String, BooleanSupplier, Runnable)}, for the next poll. */
    void load(BooleanSupplier isAwaited, Runnable step) {
        index.pages().loadAhead(pages(), isAwaited, step);
    }

    /** Returns up to {@code countMax} further deliveries. The result may be empty although more follow. */
    List<MqttDelivery> poll(int countMax) {
        List<MqttDelivery> portion = new ArrayList<>();
        sliceCount = 0;
        if (needsPage()) {
            return portion;
        }
        if (isParentDue) {
            isParentDue = false;
            offer(parent, index.get(parent), portion);
        }
        TopicFilter filter = TopicFilter.of(options.filter());
        while (sliceCount < SLICES_PER_POLL && next != null && prefix != null && !needsPage()) {
            sliceCount++;
            PagedMap.Slice<RetainedRef> slice = index.from(next);
            for (Map.Entry<String, RetainedRef> entry : slice.entries().entrySet()) {
                if (portion.size() >= countMax || !entry.getKey().startsWith(prefix)) {
                    next = entry.getKey().startsWith(prefix) ? entry.getKey() : null;
                    return portion;
                }
                if (filter.matches(entry.getKey())) {
                    offer(entry.getKey(), entry.getValue(), portion);
                }
            }
            next = slice.next() != null && slice.next().startsWith(prefix) ? slice.next() : null;
        }
        return portion;
    }

    private void offer(String topic, @Nullable RetainedRef ref, List<MqttDelivery> portion) {
        if (ref != null && !isLater.test(ref) && isPermitted.test(topic)) {
            portion.add(MqttDelivery.ofRetained(ref, options));
        }
    }

    /** Returns the heap size, which stays constant as matches are removed. */
    int heapBytes() {
        return HEAP_BYTES + 3 * Character.BYTES * options.filter().length();
    }
}
