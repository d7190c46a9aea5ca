package io.ternmq.runtime.send;

import io.ternmq.engine.Engine;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The transactions that are open in this process, by message id. Thread-safe.
 *
 * <p>A transaction check for an open transaction returns "unknown" without calling the application's checker, because
 * the checker would mistake work in progress for work that was never done. The map is process-wide because several
 * instances may share a producer group, and any of them may get the check. A transaction that the application leaks is
 * removed once it is garbage-collected.
 */
public final class OpenTransactions {

    private static final ConcurrentMap<String, Entry> OPEN = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Work> COLLECTED = new ReferenceQueue<>();

    private OpenTransactions() {}

    /** A weak reference, so that a leaked transaction does not stay open. */
    private static final class Entry extends WeakReference<Work> {
        private final String messageId;
        private final Engine engine;

        Entry(String messageId, Engine engine, Work work) {
            super(work, COLLECTED);
            this.messageId = messageId;
            this.engine = engine;
        }
    }

    /** The handle of one transaction, which stays open until it is ended or the handle becomes unreachable. */
    static final class Work {
        private final String messageId;

        private Work(String messageId) {
            this.messageId = messageId;
        }

        /** Marks the transaction as resolved or left to the checker. Idempotent. */
        void end() {
            OPEN.remove(messageId);
        }
    }

    /**
     * Registers a transaction before its message is sent. The caller must keep a reference to the returned handle
     * while the transaction is open.
     */
    static Work begin(String messageId, Engine engine) {
        for (Reference<? extends Work> collected = COLLECTED.poll(); collected != null; collected = COLLECTED.poll()) {
            Entry entry = (Entry) collected;
            OPEN.remove(entry.messageId, entry);
        }
        Work work = new Work(messageId);
        OPEN.put(messageId, new Entry(messageId, engine, work));
        return work;
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public static void endAll(Engine engine) {
        OPEN.values().removeIf(entry -> entry.engine == engine);
    }

    public static boolean contains(String messageId) {
        Entry entry = OPEN.get(messageId);
        return entry != null && entry.get() != null;
    }
}
