package io.ternmq.mqtt.memory;

import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;

/**
 * The memory held for subscribers: queued and unacknowledged deliveries, unsent bytes, and bodies being written. While
 * it is {@linkplain #isTight tight}, routing pauses, windows shrink, and subscribers that lag are shed. Event loop only.
 */
public final class DeliveryMemory {
    /** How long a subscriber may lag while memory is tight, in milliseconds. */
    public static final long LAG_MS_MAX = 5_000;

    /** How often paused work checks whether memory is still tight, in milliseconds. */
    public static final long RETRY_MS = 20;

    private final MemoryAccount account;
    private final Charge held;
    private final long reservedBytes;

    /** @param account of the shard that MQTT runs on */
    public DeliveryMemory(MemoryAccount account) {
        this.account = account;
        this.held = account.newCharge(MemoryUse.DELIVERIES);
        this.reservedBytes = account.budget().reservedBytes(MemoryUse.DELIVERIES);
    }

    /** Charges bytes that are held for a subscriber; a negative number releases. */
    public void add(long bytes) {
        held.add(bytes);
    }

    /** @return whether the budget is nearly used up, and subscribers hold enough of it to make a difference */
    public boolean isTight() {
        return held.bytes() > reservedBytes / 2 && !account.hasRoom(MemoryUse.DELIVERIES, reservedBytes / 8);
    }

    /** @return the bytes that each of that many connections may keep while memory is tight, however slow it is */
    public long fairShareBytes(int connectionCount) {
        return reservedBytes / 4 / Math.max(1, connectionCount);
    }
}
