package io.ternmq.node.pubsub;

import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages of one read, charged to the memory budget while they are held. Filled on a reader thread and then
 * handed to the event loop; one thread at a time.
 */
final class TailBatch<M extends TailedMessage> {
    private final Charge charge;
    private final long bytesMax;
    private final boolean isFirstGuaranteed;
    private List<M> messages = new ArrayList<>();

    /**
     * Creates an empty batch.
     *
     * @param bytesMax the size at which the batch is full, counting bodies decompressed
     * @param isFirstGuaranteed whether the first message is added even beyond the budget, which ensures progress
     */
    TailBatch(MemoryAccount memory, long bytesMax, boolean isFirstGuaranteed) {
        this.charge = memory.newCharge(MemoryUse.DELIVERIES);
        this.bytesMax = bytesMax;
        this.isFirstGuaranteed = isFirstGuaranteed;
    }

    boolean isFull() {
        return charge.bytes() >= bytesMax;
    }

    /** Adds the message if it fits, and returns whether it did. */
    boolean add(M message) {
        if (isFirstGuaranteed && messages.isEmpty()) {
            charge.add(message.heldBytes());
        } else if (isFull() || !charge.tryAdd(message.heldBytes())) {
            return false;
        }
        return messages.add(message);
    }

    List<M> messages() {
        return messages;
    }

    /** Releases the memory and empties the batch. Lists returned earlier are unaffected. */
    void release() {
        charge.resize(0);
        messages = new ArrayList<>();
    }
}
