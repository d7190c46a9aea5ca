package io.ternmq.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.EncodedMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sorted map of text whose entries are on disk: the leaves of a B-tree, as messages of the compacted topic
 * {@link #TOPIC} in the metadata shard. They are replicated, checksummed and backed up like any message. Only the
 * directory is on the heap, and opening the map reads no page.
 *
 * <pre>
 *   row page/MAP/ID     OFFSET COUNT FIRST_KEY
 *   message MAP/ID      key length 4 | key | value length 4 | value | …        UTF-8, in the order of the keys
 * </pre>
 *
 * <p>A change rewrites a whole page, so callers collect changes in rows and write neighbours together.
 *
 * <p>A key can be read or changed only while its page {@linkplain #isLoaded is loaded}, so that the event loop never
 * waits for the disk. Event loop only.
 */
public final class PagedMap {
    public static final String TOPIC = Names.MQTT_PAGES_TOPIC;

    /** As many pages as one rewrite changes. They fit into the cache together. */
    public static final int LOAD_COUNT_MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(PagedMap.class);
    private static final int PAGE_BYTES = 8 * 1024;
    private static final int REWRITE_BYTES_MAX = 512 * 1024;
    private static final byte[] EMPTY = {};

    /** By the map's name and the page's id. */
    private static final StateType<StoredPage> PAGES = StateType.of(StateKind.MQTT_PAGE, StoredPage.class);

    private final StateStore store;
    private final String name;
    private final RateLimitedLog warnings;
    private final PageLoader<Leaf> loader;

    /** The pages, by their lowest possible key. */
    private final NavigableMap<String, Leaf> directory = new TreeMap<>();

    private long count;
    private long nextId;

    private record Leaf(long id, long offset, int count) {}

    /**
     * Consecutive entries.
     *
     * @param entries may be empty although more follow
     * @param next the key from which to continue; null at the end
     */
    public record Slice<V>(
            NavigableMap<String, V> entries, @Nullable String next) {}

    /** Where a page is in {@link #TOPIC}, and what it holds. */
    public record StoredPage(long offset, int count, String firstKey) {}

    PagedMap(StateStore store, String name, EpochClock clock) {
        this.store = store;
        this.name = name;
        this.warnings = new RateLimitedLog(LOG, clock);
        this.loader = new PageLoader<>(store, this::read);
        store.table().keys(PAGES, name).forEach(key -> {
            StoredPage page = Objects.requireNonNull(store.table().get(key));
            Leaf leaf = new Leaf(Long.parseLong(key.name(1)), page.offset, page.count);
            directory.put(page.firstKey, leaf);
            count += leaf.count;
            nextId = Math.max(nextId, leaf.id + 1);
        });
    }

    public long count() {
        return count;
    }

    public int pageCount() {
        return directory.size();
    }

    private @Nullable Leaf leafOf(String key) {
        Map.Entry<String, Leaf> leaf = directory.floorEntry(key);
        return leaf == null ? null : leaf.getValue();
    }

    /** Returns whether the key's page can be used in this task of the event loop, or has just proved unreadable. */
    public boolean isLoaded(String key) {
        Leaf leaf = leafOf(key);
        return leaf == null || loader.isLoaded(leaf);
    }

    /** Runs the step while the key's page is loaded, at once if possible. Steps for the same key keep their order. */
    public void load(String key, Runnable next) {
        load(key, () -> true, next);
    }

    /**
     * Like {@link #load(String, Runnable)}, for a client that may leave while the disk hangs.
     *
     * @param isAwaited once it is false, {@link #releaseAbandoned} runs the step without the page
     */
    public void load(String key, BooleanSupplier isAwaited, Runnable next) {
        Leaf leaf = leafOf(key);
        if (leaf == null || loader.isLoaded(leaf)) {
            next.run();
        } else {
            loader.load(leaf, new PageLoader.Waiter(key, isAwaited, next));
        }
    }

    /**
     * Like {@link #load(String, BooleanSupplier, Runnable)} for the first key. Also loads the pages of the following
     * keys, up to {@link #LOAD_COUNT_MAX}, but other loads may evict those again.
     */
    public void loadAhead(Stream<String> keys, BooleanSupplier isAwaited, Runnable next) {
        Map<Leaf, String> needed = new LinkedHashMap<>();
        Iterator<String> each = directory.isEmpty() ? Collections.emptyIterator() : keys.iterator();
        String first = null;
        while (needed.size() < LOAD_COUNT_MAX && each.hasNext()) {
            String key = each.next();
            first = first == null ? key : first;
            Leaf leaf = leafOf(key);
            if (leaf != null) {
                needed.putIfAbsent(leaf, key);
            }
        }
        needed.keySet().removeIf(loader::isLoaded);
        if (first == null || needed.isEmpty()) {
            next.run();
            return;
        }
        // The first key's page is read last, so that the step also learns if it is unreadable.
        List<Leaf> order = new ArrayList<>(needed.keySet());
        Collections.rotate(order, -1);
        order.forEach(loader::prefetch);
        String firstKey = first;
        load(Objects.requireNonNull(needed.get(order.get(order.size() - 1))), isAwaited, () -> {
            if (isAwaited.getAsBoolean()) {
                load(firstKey, isAwaited, next);
            } else {
                next.run();
            }
        });
    }

    public void loadAhead(Stream<String> keys, Runnable next) {
        loadAhead(keys, () -> true, next);
    }

    /** Visits each key while its page is loaded, in any order, and then runs {@code next}. */
    public void loadEach(Collection<String> keys, Consumer<String> visit, Runnable next) {
        var left = new MutableInteger(keys.size());
        for (String key : keys) {
            load(key, () -> {
                visit.accept(key);
                if (left.decrementAndGet() == 0) {
                    next.run();
                }
            });
        }
        if (keys.isEmpty()) {
            next.run();
        }
    }

    /** Call once per second, so that only open connections wait for a hung disk. */
    public void releaseAbandoned() {
        loader.releaseAbandoned();
    }

    /** Returns the key and the first key of each later page. */
    public Stream<String> pagesFrom(String key) {
        return pagesFrom(key, same -> same);
    }

    /**
     * Returns one key for each page that a sorted set of keys touches, from the given key on.
     *
     * @param ceiling returns the set's lowest key that is not below its argument, or null
     */
    public Stream<String> pagesFrom(String key, Function<String, @Nullable String> ceiling) {
        return Stream.iterate(
                        Optional.ofNullable(ceiling.apply(key)),
                        Optional::isPresent,
                        last -> last.map(this::nextPage).map(ceiling))
                .map(Optional::orElseThrow);
    }

    /**
     * Reads all entries, and blocks. Call on another thread, before the event loop uses this map.
     *
     * @param unreadable is called for each page that is corrupt or cannot be read
     */
    public void readAll(BiConsumer<String, String> visit, Consumer<RejectedException> unreadable) {
        if (directory.isEmpty()) {
            return;
        }
        store.readBlocking(reads -> {
            for (Leaf leaf : directory.values()) {
                try {
                    entries(read(reads, leaf)).forEach(visit);
                } catch (RejectedException rejection) {
                    unreadable.accept(rejection);
                }
            }
        });
    }

    /** @throws RejectedException if the key's page is corrupt or cannot be read */
    public @Nullable String get(String key) {
        byte[] wanted = key.getBytes(UTF_8);
        byte[] bytes = bytes(leafOf(key));
        ByteBuffer page = ByteBuffer.wrap(bytes);
        for (int at = 0; at < bytes.length; ) {
            int keyEnd = at + Integer.BYTES + page.getInt(at);
            if (Arrays.equals(bytes, at + Integer.BYTES, keyEnd, wanted, 0, wanted.length)) {
                return readText(page.position(keyEnd));
            }
            at = keyEnd + Integer.BYTES + page.getInt(keyEnd);
        }
        return null;
    }

    /** Returns the first key of the next page after the page for this key, or null if there is no next page. */
    public @Nullable String nextPage(String key) {
        return directory.higherKey(key);
    }

    /**
     * Returns the entries from the key to the end of its page.
     *
     * @throws RejectedException if that page is corrupt or cannot be read
     */
    public Slice<String> from(String key) {
        return new Slice<>(entries(bytes(leafOf(key))).tailMap(key, true), nextPage(key));
    }

    private byte[] bytes(@Nullable Leaf leaf) {
        return leaf == null ? EMPTY : loader.bytes(leaf);
    }

    private static NavigableMap<String, String> entries(byte[] bytes) {
        NavigableMap<String, String> entries = new TreeMap<>();
        ByteBuffer page = ByteBuffer.wrap(bytes);
        while (page.hasRemaining()) {
            entries.put(readText(page), readText(page));
        }
        return entries;
    }

    private static String readText(ByteBuffer page) {
        int length = page.getInt();
        int start = page.arrayOffset() + page.position();
        page.position(page.position() + length);
        return new String(page.array(), start, length, UTF_8);
    }

    /** Never runs on the event loop. */
    private byte[] read(LocalReads reads, Leaf leaf) {
        byte[] bytes = reads.body(TOPIC, leaf.offset, key(leaf.id));
        if (bytes == null && isStored(leaf)) {
            warnings.warn(
                    "lost",
                    "Lost " + leaf.count + " entries of MQTT's " + name + ": offset " + leaf.offset + " of " + TOPIC
                            + " no longer exists, because it was corrupt or the topic was deleted");
        }
        return bytes == null ? EMPTY : bytes;
    }

    /** Returns false for a page that was rewritten while its read was waiting. */
    private boolean isStored(Leaf leaf) {
        StoredPage page = store.table().get(PAGES.key(name, Long.toString(leaf.id)));
        return page != null && page.offset == leaf.offset;
    }

    private String key(long id) {
        return name + "/" + id;
    }

    /** Begins a set of changes. The previous set must have completed, unless it was never submitted. */
    public Rewrite rewrite() {
        return new Rewrite();
    }

    /** Changes that are stored atomically. The map shows them once they are committed. */
    public final class Rewrite {
        private final Map<String, NavigableMap<String, String>> pages = new HashMap<>();
        private final Set<String> changed = new HashSet<>();
        private final List<PageLoader.Waiter> displaced = new ArrayList<>();
        private long bytes;

        private Rewrite() {}

        public boolean isFull() {
            return bytes >= REWRITE_BYTES_MAX;
        }

        /**
         * Keeps the key's page, so that a later task can {@link #put} the key without loading it.
         *
         * @param valueBytes counts toward {@link #isFull}
         * @return false if the page is corrupt or cannot be read
         */
        public boolean reserve(String key, long valueBytes) {
            boolean isReadable = open(firstKey(key)) != null;
            bytes += isReadable ? valueBytes : 0;
            return isReadable;
        }

        private String firstKey(String key) {
            return Objects.requireNonNullElse(directory.floorKey(key), "");
        }

        private @Nullable NavigableMap<String, String> open(String first) {
            NavigableMap<String, String> entries = pages.get(first);
            if (entries == null) {
                try {
                    byte[] page = bytes(directory.get(first));
                    entries = entries(page);
                    bytes += page.length;
                } catch (RejectedException unreadable) {
                    warnings.warn("unreadable", "Cannot update MQTT's " + name + ": " + unreadable.detail());
                    return null;
                }
                pages.put(first, entries);
            }
            return entries;
        }

        /**
         * Sets an entry, or removes it if the value is null.
         *
         * @return false if nothing was changed because the key's page is corrupt or cannot be read
         */
        public boolean put(String key, @Nullable String value) {
            String first = firstKey(key);
            NavigableMap<String, String> entries = open(first);
            if (entries == null) {
                return false;
            }
            if (!Objects.equals(value, value == null ? entries.remove(key) : entries.put(key, value))) {
                changed.add(first);
                bytes += value == null ? 0 : sizeOf(key, value);
            }
            return true;
        }

        /** Stores the changes together with those in the batch. */
        public void store(AtomicBatch batch, Callback<Boolean> callback) {
            List<Runnable> updates = new ArrayList<>();
            if (!changed.isEmpty()) {
                batch.createTopic(HomeShard.compacted(TOPIC));
            }
            for (String first : changed) {
                write(first, Objects.requireNonNull(pages.get(first)), batch, updates);
            }
            pages.clear();
            store.store(batch, callback.after(stored -> {
                updates.forEach(Runnable::run);
                try {
                    callback.onSuccess(true);
                } finally {
                    displaced.forEach(waiter -> load(waiter.key(), waiter.isAwaited(), () -> PageLoader.run(waiter)));
                }
            }));
        }

        private void write(
                String first, NavigableMap<String, String> entries, AtomicBatch batch, List<Runnable> updates) {
            Leaf old = directory.get(first);
            if (entries.isEmpty()) {
                if (old != null) {
                    var _ = batch.append(TOPIC, EMPTY, Map.of(PropertyNames.KEYS, key(old.id)));
                    batch.remove(PAGES.key(name, Long.toString(old.id)));
                    updates.add(() -> replace(first, null));
                }
                return;
            }
            long total = 0;
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                total += sizeOf(entry.getKey(), entry.getValue());
            }
            long partBytes = total / (total / PAGE_BYTES + 1) + 1;
            ExpandableArrayBuffer body = new ExpandableArrayBuffer(PAGE_BYTES);
            String partFirst = first;
            long id = old == null ? nextId++ : old.id;
            int length = 0;
            int partCount = 0;
            String previous = "";
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                if (length >= partBytes) {
                    writePart(id, partFirst, Arrays.copyOf(body.byteArray(), length), partCount, batch, updates);
                    id = nextId++;
                    partFirst = separator(previous, entry.getKey());
                    length = 0;
                    partCount = 0;
                }
                length += body.putStringUtf8(length, entry.getKey(), ByteOrder.BIG_ENDIAN);
                length += body.putStringUtf8(length, entry.getValue(), ByteOrder.BIG_ENDIAN);
                previous = entry.getKey();
                partCount++;
            }
            writePart(id, partFirst, Arrays.copyOf(body.byteArray(), length), partCount, batch, updates);
        }

        private void writePart(
                long id, String first, byte[] body, int entryCount, AtomicBatch batch, List<Runnable> updates) {
            EncodedMessage page = batch.append(TOPIC, body, Map.of(PropertyNames.KEYS, key(id)));
            batch.putComputed(
                    PAGES.key(name, Long.toString(id)),
                    TOPIC,
                    topic -> new StoredPage(page.queueOffset(), entryCount, first));
            updates.add(() -> {
                Leaf leaf = new Leaf(id, page.queueOffset(), entryCount);
                replace(first, leaf);
                loader.put(leaf, body);
            });
        }

        private void replace(String first, @Nullable Leaf leaf) {
            Leaf old = leaf == null ? directory.remove(first) : directory.put(first, leaf);
            count += (leaf == null ? 0 : leaf.count) - (old == null ? 0 : old.count);
            if (old != null) {
                displaced.addAll(loader.remove(old));
            }
        }
    }

    private static int sizeOf(String key, String value) {
        return 2 * Integer.BYTES + key.length() + value.length();
    }

    /**
     * Returns the shortest prefix of the higher key that sorts after the lower key and does not split a surrogate pair.
     */
    private static String separator(String lower, String higher) {
        int common = 0;
        while (common < lower.length() && lower.charAt(common) == higher.charAt(common)) {
            common++;
        }
        return higher.substring(0, common + (Character.isHighSurrogate(higher.charAt(common)) ? 2 : 1));
    }
}
