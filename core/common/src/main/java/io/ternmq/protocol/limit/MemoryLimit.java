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

    /** Large responses leave this part of the total to small ones, which may also overdraw the total by as much. */
    private static final int SMALL_RESPONSES_PART = 8;

    /** A client can have a response of this size while stopped clients hold all memory. */
    public static final int SMALL_RESPONSE_BYTES = 16 * 1024;

    private static final int SMALL_RESPONSES_MIN = 1_024;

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
    private final AtomicLong deferrals = new AtomicLong();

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

        /** Returns whether less than a quarter of the memory of all clients is free. */
        public boolean isScarce() {
            long remaining = remainingBytes();
            return remaining < (heldBytes.get() + remaining) / TIGHT_REST;
        }

        /** Returns how often a response did not {@linkplain #fits fit}, although its client held nothing. */
        public long deferrals() {
            return deferrals.get();
        }

        /** Returns the additional bytes that may be held; 0 if the share or the total is exhausted. */
        public synchronized long availableBytes() {
            long remaining = remainingBytes();
            long allowed = remaining <= 0 ? 0 : Math.min(shareMax, remaining / SHARE_OF_REST + 1);
            long small = Math.min(SMALL_RESPONSE_BYTES, Math.min(shareMax, bytesMax / SMALL_RESPONSES_MIN));
            if (allowed < small && remaining > -bytesMax / SMALL_RESPONSES_PART) {
                allowed = small;
            }
            return Math.max(0, allowed - held);
        }

        /**
         * Returns whether a response of this size may be read now. It may exceed {@link #availableBytes}, because a
         * message cannot be split, but only if that leaves memory for the clients with small responses.
         */
        public synchronized boolean fits(long bytes) {
            if (bytes <= availableBytes()) {
                return true;
            }
            long remaining = remainingBytes();
            long forSmall = (heldBytes.get() + remaining) / SMALL_RESPONSES_PART;
            boolean fits = !isExhausted() && (bytes <= remaining - forSmall || heldBytes.get() <= forSmall);
            if (!fits && held == 0) {
                deferrals.incrementAndGet();
            }
            return fits;
        }

        /**
         * Reserves bytes if both the total limit and the per-client limit allow it. If the client holds no memory yet,
         * one reservation may exceed the per-client limit.
         *
         * @return false if nothing was reserved; the request should then be rejected as busy
         */
        public synchronized boolean tryHold(long bytes) {
            if (closed || remainingOutboundBytes() <= 0 || !fits(bytes) || (held > 0 && held + bytes > shareMax)) {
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
