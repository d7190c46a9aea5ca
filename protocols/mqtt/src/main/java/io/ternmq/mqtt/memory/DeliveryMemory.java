package io.ternmq.mqtt.memory;

import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.OutboundMemory;

/**
 * The memory held for subscribers: queued and unacknowledged deliveries, unsent bytes, and payloads being written.
 * While it is {@linkplain #isTight tight}, routing pauses, in-flight windows shrink, and lagging subscribers are
 * dropped. Event loop only.
 */
public final class DeliveryMemory {
    /** How long a subscriber may lag while memory is tight, in milliseconds. */
    public static final long LAG_MS_MAX = 5_000;

    /** Routing waits for a subscriber that reads, but not for one that has read nothing for this many milliseconds. */
    public static final long STOPPED_MS_MIN = 1_000;

    /** How often paused work checks whether memory is still tight, in milliseconds. */
    public static final long RETRY_MS = 20;

    private final MemoryAccount account;
    private final Charge held;
    private final long reservedBytes;

    public DeliveryMemory(MemoryAccount account) {
        this.account = account;
        this.held = account.newCharge(MemoryUse.DELIVERIES);
        this.reservedBytes = account.budget().reservedBytes(MemoryUse.DELIVERIES);
    }

    /** Charges bytes held for a subscriber. A negative number releases them. */
    public void add(long bytes) {
        held.add(bytes);
    }

    /** Like {@link #add}, for bytes in a channel's buffers, which also take direct memory. */
    public void addBuffered(long bytes) {
        held.add(bytes);
        account.budget().outbound().add(bytes);
    }

    /** Returns how many bytes a connection may buffer now. */
    public int windowBytes(int usualBytes) {
        return isTight()
                ? OutboundMemory.WINDOW_BYTES_MIN
                : account.budget().outbound().windowBytes(usualBytes);
    }

    /** Returns whether the budget is nearly exhausted and subscribers hold a significant part of it. */
    public boolean isTight() {
        return held.bytes() > reservedBytes / 4 // implied by the next condition, but cheaper
                && held.bytes() > guaranteedBytes() / 2
                && !account.hasCapacity(MemoryUse.DELIVERIES, reservedBytes / 8);
    }

    /**
     * Returns the memory reserved for deliveries to consumers of all protocols. Only half is guaranteed while
     * connections borrow memory beyond their own reserve.
     */
    private long guaranteedBytes() {
        return account.budget().guaranteedBytes(MemoryUse.DELIVERIES);
    }

    /**
     * Returns the bytes that each connection may keep while memory is tight, no matter how slowly its client reads.
     */
    public long fairShareBytes(int connectionCount) {
        return guaranteedBytes() / 4 / Math.max(1, connectionCount);
    }
}
