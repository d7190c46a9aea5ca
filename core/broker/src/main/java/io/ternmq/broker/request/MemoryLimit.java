package io.ternmq.broker.request;

import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what clients make the server keep in memory: all of them together, and each one, so that a client that takes nothing is refused
 * before others notice. What one may have shrinks with what is left: however many take nothing, those who do are given something. Counts,
 * allocates nothing. Thread-safe.
 */
public final class MemoryLimit {
    /** One client has so large a part of what is left at most: 500 that take nothing leave something for one more. */
    private static final int SHARE_OF_REST = 32;

    /** Little is left where it is less than this part. */
    private static final int TIGHT_REST = 4;

    /** So long a client may take nothing while little is left for the others, in milliseconds. */
    private static final long PATIENCE_MS = 3_000;

    private final long bytesMax;
    private final long shareMax;
    private final @Nullable MemoryAccount account;
    private final AtomicLong heldBytes = new AtomicLong();

    /**
     * @param bytesMax of all clients together
     * @param shareMax of one client; at most {@code bytesMax}
     */
    public MemoryLimit(long bytesMax, long shareMax) {
        this(bytesMax, shareMax, null);
    }

    /**
     * The same for responses on the heap, which also count as {@link MemoryUse#DELIVERIES} of the memory budget.
     *
     * @param account null for memory outside the heap
     */
    public MemoryLimit(long bytesMax, long shareMax, @Nullable MemoryAccount account) {
        if (shareMax < 1 || shareMax > bytesMax) {
            throw new IllegalArgumentException("shareMax: " + shareMax + " (expected: 1.." + bytesMax + ")");
        }
        this.bytesMax = bytesMax;
        this.shareMax = shareMax;
        this.account = account;
    }

    private long restBytes() {
        long rest = bytesMax - heldBytes.get();
        return account == null ? rest : Math.min(rest, account.availableWithHeadroom(MemoryUse.DELIVERIES));
    }

    private long add(long bytes) {
        if (account != null) {
            account.charge(MemoryUse.DELIVERIES, bytes);
        }
        return heldBytes.addAndGet(bytes);
    }

    /** @return the share of one more client, which closes it when it goes */
    public Share newShare() {
        return new Share();
    }

    /** @return bytes that are held for all clients */
    public long heldBytes() {
        return heldBytes.get();
    }

    /** What is held for one client. Thread-safe. */
    public final class Share implements AutoCloseable {
        private long held;
        private boolean closed;

        private Share() {}

        /** @return whether more may be held for the client */
        public boolean hasRoom() {
            return room() > 0;
        }

        /** @return how long the client may leave unread what is held for it: as long as usual, unless others need the room */
        public long patienceMs(long usualMs) {
            long rest = restBytes();
            boolean isTight = rest < (heldBytes.get() + rest) / TIGHT_REST;
            return isTight ? Math.min(PATIENCE_MS, usualMs) : usualMs;
        }

        /** @return how many bytes more may be held for the client; 0 when its share or the whole is used up */
        public synchronized long room() {
            long rest = restBytes();
            return rest <= 0 ? 0 : Math.max(0, Math.min(shareMax, rest / SHARE_OF_REST + 1) - held);
        }

        /**
         * Holds so many bytes more, where that is within both limits; what holds nothing yet may go beyond its share once.
         *
         * @return false when nothing was counted, and the request should be answered 'busy'
         */
        public synchronized boolean tryHold(long bytes) {
            if (closed || (held > 0 && held + bytes > shareMax)) {
                return false;
            }
            if (account != null && !account.hasHeadroom(MemoryUse.DELIVERIES, bytes)) {
                return false;
            }
            if (add(bytes) > bytesMax) {
                add(-bytes);
                return false;
            }
            held += bytes;
            return true;
        }

        /** Holds so many bytes more, whatever the limits: they are there already. */
        public synchronized void hold(long bytes) {
            if (!closed) {
                held += bytes;
                add(bytes);
            }
        }

        /** Gives back what was held; after {@link #close} it was given back already. */
        public synchronized void release(long bytes) {
            if (!closed) {
                held -= bytes;
                add(-bytes);
            }
        }

        /** The client has gone: gives back everything, also what nobody will release. */
        @Override
        public synchronized void close() {
            if (!closed) {
                closed = true;
                add(-held);
                held = 0;
            }
        }
    }
}
