package io.ternmq.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.EncodedMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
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
 * <p>A change rewrites a whole page, so callers collect changes in rows and write neighbours together. Event loop only.
 */
public final class PagedMap {
    public static final String TOPIC = "TERN_MQTT_PAGES";

    private static final Logger LOG = LoggerFactory.getLogger(PagedMap.class);
    private static final int PAGE_BYTES = 8 * 1024;
    private static final int REWRITE_BYTES_MAX = 512 * 1024;
    private static final byte[] EMPTY = {};

    /** By the map's name and the page's id. */
    private static final StateType<StoredPage> PAGES = StateType.of(StateKind.MQTT_PAGE, StoredPage.class);

    private final StateStore store;
    private final String name;
    private final RateLimitedLog warnings;

    /** The pages, by their lowest possible key. */
    private final NavigableMap<String, Leaf> directory = new TreeMap<>();

    private long count;
    private long nextId;
    private @Nullable Leaf cachedLeaf;
    private byte[] cachedBytes = EMPTY;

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

    /** @throws RejectedException if the key's page is corrupt or cannot be read */
    public @Nullable String get(String key) {
        Map.Entry<String, Leaf> leaf = directory.floorEntry(key);
        if (leaf == null) {
            return null;
        }
        byte[] wanted = key.getBytes(UTF_8);
        byte[] bytes = read(leaf.getValue());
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
        Map.Entry<String, Leaf> leaf = directory.floorEntry(key);
        return new Slice<>(entries(leaf == null ? null : leaf.getValue()).tailMap(key, true), nextPage(key));
    }

    private NavigableMap<String, String> entries(@Nullable Leaf leaf) {
        NavigableMap<String, String> entries = new TreeMap<>();
        ByteBuffer page = ByteBuffer.wrap(leaf == null ? EMPTY : read(leaf));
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

    private byte[] read(Leaf leaf) {
        if (!leaf.equals(cachedLeaf)) {
            byte[] bytes = store.reads().body(TOPIC, leaf.offset, key(leaf.id));
            if (bytes == null) {
                warnings.warn(
                        "lost",
                        "Lost " + leaf.count + " entries of MQTT's " + name + ": offset " + leaf.offset + " of " + TOPIC
                                + " no longer exists, because it was corrupt or the topic was deleted");
            }
            cachedLeaf = leaf;
            cachedBytes = bytes == null ? EMPTY : bytes;
        }
        return cachedBytes;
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
        private long bytes;

        private Rewrite() {}

        public boolean isFull() {
            return bytes >= REWRITE_BYTES_MAX;
        }

        /**
         * Sets an entry, or removes it if the value is null.
         *
         * @return false if nothing was changed because the key's page is corrupt or cannot be read
         */
        public boolean put(String key, @Nullable String value) {
            String first = Objects.requireNonNullElse(directory.floorKey(key), "");
            NavigableMap<String, String> entries = pages.get(first);
            if (entries == null) {
                try {
                    entries = entries(directory.get(first));
                } catch (RejectedException unreadable) {
                    warnings.warn("unreadable", "Cannot update MQTT's " + name + ": " + unreadable.detail());
                    return false;
                }
                pages.put(first, entries);
                bytes += directory.containsKey(first) ? cachedBytes.length : 0;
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
                callback.onSuccess(true);
            }));
        }

        private void write(
                String first, NavigableMap<String, String> entries, AtomicBatch batch, List<Runnable> updates) {
            Leaf old = directory.get(first);
            if (entries.isEmpty()) {
                if (old != null) {
                    EncodedMessage unused = batch.append(TOPIC, EMPTY, Map.of(PropertyNames.KEYS, key(old.id)));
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
            updates.add(() -> replace(first, new Leaf(id, page.queueOffset(), entryCount)));
        }
    }

    private void replace(String first, @Nullable Leaf leaf) {
        Leaf old = leaf == null ? directory.remove(first) : directory.put(first, leaf);
        count += (leaf == null ? 0 : leaf.count) - (old == null ? 0 : old.count);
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
