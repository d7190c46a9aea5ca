package io.ternmq.protocol.limit;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory held for clients, in total and per client, so that a client that stops reading is rejected before
 * it affects others. The per-client limit shrinks as less of the total remains free, so responsive clients always get
 * some memory. This class only counts bytes and allocates nothing. Thread-safe.
 */
public final class MemoryLimit {
    /**
     * One client may hold at most the free memory divided by this number. Even 500 stalled clients then leave some
     * memory for another client.
     */
    private static final int SHARE_OF_REST = 32;

    /** Memory counts as scarce when the free memory is less than the total divided by this number. */
    private static final int TIGHT_REST = 4;

    /** How long a client may stall while memory is scarce. */
    private static final long STALL_TIMEOUT_MS = 3_000;

    /**
     * What a listener may hold even if the others have exhausted the {@link OutboundMemory}. A gateway depends on it to
     * drain the responses of its own node's shards.
     */
    private static final long GUARANTEED_BYTES = 256 * 1024;

    private final long bytesMax;
    private final long shareMax;
    private final @Nullable MemoryAccount account;
    private final @Nullable OutboundMemory outbound;
    private final AtomicLong heldBytes = new AtomicLong();

    /** @param shareMax the limit per client; at most {@code bytesMax} */
    public MemoryLimit(long bytesMax, long shareMax) {
        this(bytesMax, shareMax, null);
    }

    /**
     * Creates a limit for responses on the heap, which are also charged to {@link MemoryUse#DELIVERIES}.
     *
     * @param account null for off-heap memory
     */
    public MemoryLimit(long bytesMax, long shareMax, @Nullable MemoryAccount account) {
        this(bytesMax, shareMax, account, null);
    }

    private MemoryLimit(
            long bytesMax, long shareMax, @Nullable MemoryAccount account, @Nullable OutboundMemory outbound) {
        if (shareMax < 1 || shareMax > bytesMax) {
            throw new IllegalArgumentException("shareMax: " + shareMax + " (expected: 1.." + bytesMax + ")");
        }
        this.bytesMax = bytesMax;
        this.shareMax = shareMax;
        this.account = account;
        this.outbound = outbound;
    }

    /** Returns a new limit like this one, for a listener whose responses share the direct memory of the process. */
    public MemoryLimit within(OutboundMemory shared) {
        return new MemoryLimit(bytesMax, shareMax, account, shared);
    }

    private long remainingBytes() {
        long remaining = Math.min(bytesMax - heldBytes.get(), remainingOutboundBytes());
        return account == null ? remaining : Math.min(remaining, account.availableWithHeadroom(MemoryUse.DELIVERIES));
    }

    private long remainingOutboundBytes() {
        return outbound == null
                ? Long.MAX_VALUE
                : Math.max(outbound.remainingBytes(), GUARANTEED_BYTES - heldBytes.get());
    }

    private long add(long bytes) {
        if (outbound != null) {
            outbound.add(bytes);
        }
        if (account != null) {
            account.charge(MemoryUse.DELIVERIES, bytes);
        }
        return heldBytes.addAndGet(bytes);
    }

    /** Returns the share of a new client. Close it when the client disconnects. */
    public Share newShare() {
        return new Share();
    }

    public long heldBytes() {
        return heldBytes.get();
    }

    /** Says which limit made {@link Share#hasStalled} true. */
    public static String stallReason(long unreadMs, long stalledMs, long timeoutMs) {
        return "responses unread after " + unreadMs + " ms"
                + (stalledMs >= timeoutMs
                        ? " (see connection.stall-timeout)"
                        : ", while memory for responses is scarce");
    }

    /** The memory held for one client. Thread-safe. */
    public final class Share implements AutoCloseable {
        private long held;
        private boolean closed;

        private Share() {}

        public boolean hasCapacity() {
            return availableBytes() > 0;
        }

        /**
         * Returns whether even work that was admitted earlier must wait. Unlike {@link #hasCapacity}, it allows the
         * client its full share for as long as any memory is free. A listener that holds nothing never waits, because
         * the memory may be held by the very responses that it has to drain.
         */
        public synchronized boolean isExhausted() {
            return held >= shareMax || (heldBytes.get() > 0 && remainingBytes() <= 0);
        }

        /**
         * Returns how long the client may leave responses unread: the usual timeout, or less while memory is scarce.
         */
        public long stallTimeoutMs(long usualMs) {
            long remaining = remainingBytes();
            boolean isScarce = remaining < (heldBytes.get() + remaining) / TIGHT_REST;
            return isScarce ? Math.min(STALL_TIMEOUT_MS, usualMs) : usualMs;
        }

        /**
         * Returns whether to disconnect the client. Reading slowly is enough only while memory is scarce.
         *
         * @param unreadMs for how long responses have been waiting
         * @param stalledMs for how much of that time the client has read nothing
         */
        public boolean hasStalled(long unreadMs, long stalledMs, long timeoutMs) {
            return stalledMs >= timeoutMs || unreadMs >= stallTimeoutMs(Long.MAX_VALUE);
        }

        /** Returns the additional bytes that may be held; 0 if the share or the total is exhausted. */
        public synchronized long availableBytes() {
            long remaining = remainingBytes();
            return remaining <= 0 ? 0 : Math.max(0, Math.min(shareMax, remaining / SHARE_OF_REST + 1) - held);
        }

        /**
         * Reserves bytes if both the total limit and the per-client limit allow it. If the client holds no memory yet,
         * one reservation may exceed the per-client limit.
         *
         * @return false if nothing was reserved; the request should then be rejected as busy
         */
        public synchronized boolean tryHold(long bytes) {
            if (closed || remainingOutboundBytes() <= 0 || (held > 0 && held + bytes > shareMax)) {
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

        /** Accounts for bytes that are already allocated, regardless of the limits. */
        public synchronized void hold(long bytes) {
            if (!closed) {
                held += bytes;
                add(bytes);
            }
        }

        /** Releases bytes. Does nothing after {@link #close}, which has released everything. */
        public synchronized void release(long bytes) {
            if (!closed) {
                held -= bytes;
                add(-bytes);
            }
        }

        /** Releases everything still held for the disconnected client. */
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
