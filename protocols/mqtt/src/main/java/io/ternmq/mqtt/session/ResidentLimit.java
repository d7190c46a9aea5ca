package io.ternmq.mqtt.session;

import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;

/**
 * Decides when offline sessions or the references of retained messages move from the heap to pages on disk. Paging
 * starts only when the heap is short, because an entry on the heap needs no read from the disk.
 */
final class ResidentLimit {
    /**
     * Above this heap use, entries move to disk even if memory is plentiful. This keeps the remaining entries well
     * within the size limit of a shard's key-value store.
     */
    private static final long FIRST_BYTES_MAX = 48L * 1024 * 1024;

    private final MemoryAccount account;
    private final boolean isFixed;
    private final long bytesMax;

    ResidentLimit(SessionContext context) {
        this.account = context.account();
        this.isFixed = context.limits().residentBytesMax() != SessionLimits.BY_BUDGET;
        this.bytesMax = isFixed ? context.limits().residentBytesMax() : Math.min(FIRST_BYTES_MAX, reservedBytes()) / 2;
    }

    private long reservedBytes() {
        return account.budget().reservedBytes(MemoryUse.METADATA);
    }

    boolean isExceeded(long bytes, boolean hasPages) {
        return bytes > bytesMax && (hasPages || isNeeded(bytes));
    }

    private boolean isNeeded(long bytes) {
        return isFixed || bytes > FIRST_BYTES_MAX || account.availableBytes(MemoryUse.METADATA) < reservedBytes();
    }

    /** Returns the size to shrink to once paging starts, so that entries are moved in batches. */
    long targetBytes() {
        return bytesMax - bytesMax / 8;
    }
}
