package io.ternmq.pubsub;

import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The messages from one read of a shard's log, charged to the memory budget while they are held.
 *
 * <p>The messages arrive grouped by queue, not in log order. If they do not all fit, those with the highest log
 * positions are left for the next read, so that a single position still describes the progress. The message with the
 * lowest position is always kept, even if it exceeds the budget. Used by one thread at a time.
 */
final class TailChunk<M extends TailedMessage> {
    /** The size limit of a chunk, counting bodies at their decompressed size. */
    private static final long BYTES_MAX = 2 * 1024 * 1024;

    private final int shard;
    private final TailedMessage.Decoder<M> decoder;
    private final Charge charge;
    private final Comparator<M> logOrder = Comparator.comparingLong(this::position);

    /** For each message that compaction has moved, maps its original location to its current log position. */
    private final Map<Long, Long> movedTo = new HashMap<>();

    /** The messages. Starts as a list, and becomes a priority queue once a message does not fit into the chunk. */
    private Collection<M> held = new ArrayList<>();

    private @Nullable Queue<M> lastFirst;
    private long cutPosition = Long.MAX_VALUE;

    TailChunk(int shard, TailedMessage.Decoder<M> decoder, MemoryAccount memory) {
        this.shard = shard;
        this.decoder = decoder;
        this.charge = memory.newCharge(MemoryUse.DELIVERIES);
    }

    void add(MessageRecord record) {
        add(record, record.position());
    }

    /** @param origin the position where the message was first stored; sessions use it even if the message has moved */
    void add(MessageRecord record, long origin) {
        if (record.position() >= cutPosition) {
            return;
        }
        M message = decoder.decode(record, MessageLocation.of(shard, origin));
        if (origin != record.position()) {
            movedTo.put(message.location(), record.position());
        }
        int bytes = message.heldBytes();
        held.add(message);
        while (charge.bytes() + bytes > BYTES_MAX || !charge.tryAdd(bytes)) {
            if (held.size() == 1) {
                charge.add(bytes);
                return;
            }
            if (lastFirst == null) {
                lastFirst = new PriorityQueue<>(logOrder.reversed());
                lastFirst.addAll(held);
                held = lastFirst;
            }
            M last = lastFirst.remove();
            cutPosition = position(last);
            if (last.location() == message.location()) {
                return;
            }
            charge.add(-last.heldBytes());
        }
    }

    long position(TailedMessage message) {
        long origin = MessageLocation.position(message.location());
        return movedTo.isEmpty() ? origin : movedTo.getOrDefault(message.location(), origin);
    }

    /** Returns the messages in the order of the log. */
    List<M> messages() {
        List<M> messages = new ArrayList<>(held);
        messages.sort(logOrder);
        return messages;
    }

    /**
     * Returns the position at which the next read begins: the given end of this read, or the position of the first
     * message that did not fit.
     */
    long end(long readEnd) {
        return Math.min(readEnd, cutPosition);
    }

    void release() {
        charge.resize(0);
    }
}
