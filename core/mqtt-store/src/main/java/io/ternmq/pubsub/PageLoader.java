package io.ternmq.pubsub;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the pages of a {@link PagedMap} that were used last, and loads others on one reader thread at a time. The steps
 * that wait for a page run in their order, in the task in which it arrives. Event loop only.
 *
 * @param <P> identifies one version of a page
 */
final class PageLoader<P> {
    private static final Logger LOG = LoggerFactory.getLogger(PageLoader.class);
    private static final int CACHE_BYTES_MAX = 1024 * 1024;
    private static final int ENTRY_BYTES = 100;
    private static final int READ_BYTES_MAX = 256 * 1024;
    private static final int READ_COUNT_MAX = 32;

    private final StateStore store;
    private final BiFunction<LocalReads, P, byte[]> read;
    private final Map<P, byte[]> cache = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<P, List<Waiter>> waiting = new LinkedHashMap<>();
    private long cachedBytes;
    private boolean isReading;

    /** Set only while the waiters of an unreadable page run, so that the next request reads it again. */
    private @Nullable Loaded<P> failed;

    /** @param key which finds the page again if it is rewritten meanwhile */
    record Waiter(String key, BooleanSupplier isAwaited, Runnable next) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Loaded<P>(P page, byte[] bytes, @Nullable RejectedException failure) {}

    /** @param read runs on a reader thread, and may reject by throwing */
    PageLoader(StateStore store, BiFunction<LocalReads, P, byte[]> read) {
        this.store = store;
        this.read = read;
    }

    boolean isLoaded(P page) {
        return cache.get(page) != null || (failed != null && failed.page.equals(page));
    }

    /** @throws RejectedException if the page could not be read */
    byte[] bytes(P page) {
        byte[] bytes = cache.get(page);
        if (bytes != null) {
            return bytes;
        }
        RejectedException failure = failed != null && failed.page.equals(page) ? failed.failure : null;
        throw failure != null ? failure : new IllegalStateException(page + " is not loaded");
    }

    /** Adds a page. It stays until the next one is added, however large it is. */
    void put(P page, byte[] bytes) {
        cache.put(page, bytes);
        cachedBytes += ENTRY_BYTES + bytes.length;
        Iterator<byte[]> oldest = cache.values().iterator();
        while (cachedBytes > CACHE_BYTES_MAX && cache.size() > 1) {
            cachedBytes -= ENTRY_BYTES + oldest.next().length;
            oldest.remove();
        }
    }

    /** Forgets a page that was rewritten, and returns its waiters. */
    List<Waiter> remove(P page) {
        byte[] bytes = cache.remove(page);
        cachedBytes -= bytes == null ? 0 : ENTRY_BYTES + bytes.length;
        List<Waiter> waiters = waiting.remove(page);
        return waiters == null ? List.of() : waiters;
    }

    /** Queues a page that is not loaded, for the next {@link #load}. */
    void prefetch(P page) {
        waiting.computeIfAbsent(page, absent -> new ArrayList<>(1));
    }

    /** Loads a page that is not loaded, after those that were requested earlier. */
    void load(P page, Waiter waiter) {
        waiting.computeIfAbsent(page, absent -> new ArrayList<>(1)).add(waiter);
        readNext();
    }

    void releaseAbandoned() {
        List<Waiter> abandoned = new ArrayList<>();
        waiting.values()
                .forEach(waiters ->
                        waiters.removeIf(waiter -> !waiter.isAwaited.getAsBoolean() && abandoned.add(waiter)));
        abandoned.forEach(PageLoader::run);
    }

    private void readNext() {
        if (isReading || waiting.isEmpty()) {
            return;
        }
        isReading = true;
        List<P> pages = waiting.keySet().stream().limit(READ_COUNT_MAX).toList();
        store.offload(
                reads -> read(reads, pages),
                Callback.of(
                        this::onRead, failure -> onRead(List.of(new Loaded<>(pages.get(0), new byte[0], failure)))));
    }

    /** Runs on a reader thread. */
    private List<Loaded<P>> read(LocalReads reads, List<P> pages) {
        List<Loaded<P>> loaded = new ArrayList<>();
        long total = 0;
        for (int i = 0; i < pages.size() && total < READ_BYTES_MAX; i++) {
            try {
                byte[] bytes = read.apply(reads, pages.get(i));
                total += bytes.length;
                loaded.add(new Loaded<>(pages.get(i), bytes, null));
            } catch (RejectedException unreadable) {
                loaded.add(new Loaded<>(pages.get(i), new byte[0], unreadable));
            }
        }
        return loaded;
    }

    private void onRead(List<Loaded<P>> all) {
        if (!store.isOpen()) {
            return;
        }
        for (Loaded<P> loaded : all) {
            List<Waiter> waiters = waiting.remove(loaded.page);
            if (waiters != null) {
                if (loaded.failure == null) {
                    put(loaded.page, loaded.bytes);
                } else {
                    failed = loaded;
                }
                waiters.forEach(PageLoader::run);
                failed = null;
            }
        }
        isReading = false;
        readNext();
    }

    /** One waiter's failure must not leave the others waiting. */
    static void run(Waiter waiter) {
        try {
            waiter.next.run();
        } catch (RuntimeException failure) {
            LOG.error("A step that waited for a page of MQTT's state failed", failure);
        }
    }
}
