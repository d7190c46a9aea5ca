package io.ternmq.mqtt.session;

import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.PagedMap;
import io.ternmq.pubsub.RetainedRef;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The location of the retained message of each MQTT topic, sorted by name. Recent changes are key-value rows of their
 * shards and are kept on the heap. They override the older entries, which are in pages on disk. Bodies stay on disk.
 * Event loop only.
 */
final class RetainedIndex {
    private static final int ENTRY_BYTES = 140;

    /** The heap that the shard charges for one stored index entry, excluding the topic name. */
    private static final int ROW_BYTES = 400;

    private static final int SLICE_COUNT_MAX = 256;

    private final NavigableMap<String, Recent> recent = new TreeMap<>();
    private final PagedMap pages;
    private final Charge charge;
    private final RateLimitedLog warnings;

    /** The total number of retained messages minus the number of entries in the on-disk pages. */
    private long countDifference;

    /** For each shard, the log locations of the first and the latest retained message published since startup. */
    private final Map<Integer, Long> firstLocations = new HashMap<>();

    private final Map<Integer, Long> latestLocations = new HashMap<>();

    /**
     * A recent change, held on the heap and stored as a row.
     *
     * @param ref may be a tombstone
     * @param isPaged whether the on-disk pages also have an entry for its topic; null until that page has been loaded
     */
    private record Recent(RetainedRef ref, @Nullable Boolean isPaged) {
        int countDifference() {
            return isPaged == null ? 0 : (ref.isTombstone() ? 0 : 1) - (isPaged ? 1 : 0);
        }
    }

    RetainedIndex(PagedMap pages, MemoryAccount memory, RateLimitedLog warnings) {
        this.pages = pages;
        this.charge = memory.newCharge(MemoryUse.METADATA);
        this.warnings = warnings;
    }

    static long heapBytes(String topic) {
        return ENTRY_BYTES + (long) Character.BYTES * topic.length();
    }

    /** Returns the heap size of the recent entries and their rows. */
    long residentBytes() {
        return 2 * charge.bytes() + (long) (ROW_BYTES - ENTRY_BYTES) * recent.size();
    }

    /** A new row counts from {@link #onPaged} on. */
    long count() {
        return pages.count() + countDifference;
    }

    boolean isEmpty() {
        return pages.count() == 0 && recent.isEmpty();
    }

    PagedMap pages() {
        return pages;
    }

    /** Returns whether {@link #get} can be called without loading the topic's page. */
    boolean isKnown(String topic) {
        return isCounted(topic) || pages.isLoaded(topic);
    }

    /** Returns whether the topic has a row for which {@link #onPaged} has been called. */
    boolean isCounted(String topic) {
        Recent row = recent.get(topic);
        return row != null && row.isPaged != null;
    }

    /** Returns one key for each page that the rows from the given name on belong into. */
    Stream<String> pagesOfRows(String topic) {
        return pages.pagesFrom(topic, recent::ceilingKey);
    }

    /** Returns the rows from the given name on, in order. The index must not change while they are consumed. */
    Stream<Map.Entry<String, RetainedRef>> rowsFrom(String topic) {
        return Stream.iterate(recent.ceilingEntry(topic), Objects::nonNull, entry -> recent.higherEntry(entry.getKey()))
                .map(entry -> Map.entry(entry.getKey(), entry.getValue().ref));
    }

    /** Returns the topic's row, which may be a tombstone, or null. */
    @Nullable
    RetainedRef row(String topic) {
        Recent row = recent.get(topic);
        return row == null ? null : row.ref;
    }

    /**
     * Sets or removes the topic's in-memory entry (row). Without one, the entry on disk applies. If the topic had no
     * row, {@link #onPaged} must follow.
     */
    void putRow(String topic, @Nullable RetainedRef ref) {
        Recent previous = recent.get(topic);
        set(topic, ref == null ? null : new Recent(ref, previous == null ? null : previous.isPaged));
    }

    /** Called when an entry was looked up in the pages, written to them or removed from them. */
    void onPaged(String topic, boolean isPaged) {
        Recent row = recent.get(topic);
        if (row != null) {
            set(topic, new Recent(row.ref, isPaged));
        }
    }

    private void set(String topic, @Nullable Recent row) {
        Recent previous = row == null ? recent.remove(topic) : recent.put(topic, row);
        countDifference +=
                (row == null ? 0 : row.countDifference()) - (previous == null ? 0 : previous.countDifference());
        charge.add(heapBytes(topic) * ((row == null ? 0 : 1) - (previous == null ? 0 : 1)));
    }

    void removeRows(int shard) {
        rowsFrom("").filter(row -> row.getValue().shard() == shard).toList().forEach(row -> set(row.getKey(), null));
    }

    @Nullable
    RetainedRef get(String topic) {
        Recent row = recent.get(topic);
        return row == null ? paged(topic) : row.ref.isTombstone() ? null : row.ref;
    }

    /** Returns the entry on disk, whose page must be loaded. */
    @Nullable
    RetainedRef paged(String topic) {
        try {
            String text = pages.get(topic);
            return text == null ? null : parse(text);
        } catch (RejectedException unreadable) {
            report(unreadable);
            return null;
        }
    }

    /** Returns the retained messages from the given topic name on, up to the end of its loaded page. */
    PagedMap.Slice<RetainedRef> from(String topic) {
        NavigableMap<String, RetainedRef> entries = new TreeMap<>();
        String next = pages.nextPage(topic);
        try {
            pages.from(topic).entries().forEach((name, text) -> entries.put(name, parse(text)));
        } catch (RejectedException unreadable) {
            report(unreadable);
        }
        int count = 0;
        for (Map.Entry<String, Recent> row :
                (next == null ? recent.tailMap(topic) : recent.subMap(topic, next)).entrySet()) {
            if (count++ == SLICE_COUNT_MAX) {
                return new PagedMap.Slice<>(entries.headMap(row.getKey(), false), row.getKey());
            } else if (row.getValue().ref.isTombstone()) {
                entries.remove(row.getKey());
            } else {
                entries.put(row.getKey(), row.getValue().ref);
            }
        }
        return new PagedMap.Slice<>(entries, next);
    }

    private void report(RejectedException unreadable) {
        warnings.warn("retained page", "Skipping retained messages: " + unreadable.detail());
    }

    /** Encodes a reference as the value of a page entry. */
    static String text(RetainedRef ref) {
        return ref.location() + " " + ref.topicId();
    }

    private static RetainedRef parse(String text) {
        int blank = text.indexOf(' ');
        return new RetainedRef(
                Long.parseLong(text, 0, blank, 10), Integer.parseInt(text, blank + 1, text.length(), 10));
    }

    /** Called for each retained message that a client has just stored. */
    void onPublished(RetainedRef ref) {
        firstLocations.putIfAbsent(ref.shard(), ref.location());
        latestLocations.merge(ref.shard(), ref.location(), Math::max);
    }

    /**
     * Advances the shard's latest known location for a loaded entry. The entry may be newer if a publish succeeded
     * without being confirmed.
     */
    void onLoaded(RetainedRef ref) {
        latestLocations.computeIfPresent(ref.shard(), (shard, latest) -> Math.max(latest, ref.location()));
    }

    /** Returns a test for whether a retained message was published after this call. */
    Predicate<RetainedRef> publishedLater() {
        Map<Integer, Long> latest = Map.copyOf(latestLocations);
        return ref -> {
            Long known = latest.get(ref.shard());
            return known == null
                    ? ref.location() >= firstLocations.getOrDefault(ref.shard(), Long.MAX_VALUE)
                    : ref.location() > known;
        };
    }
}
