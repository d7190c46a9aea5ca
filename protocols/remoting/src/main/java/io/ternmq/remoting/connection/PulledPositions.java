package io.ternmq.remoting.connection;

import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.partition.EpochHistory;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the epochs of a connection's pulls for RocketMQ's clients, which know none. Such a client keeps its offset
 * while its topic is deleted and created again, and would skip the new topic's first messages. Confined to the
 * connection's event loop.
 */
public final class PulledPositions {

    /** An entry with its key, apart from the characters of the names. */
    private static final int ENTRY_BYTES = 192;

    private final Map<Queue, Position> positions = new LinkedHashMap<>(16, 0.75f, true);
    private final MemoryAccount memory;
    private final Charge charge;
    private final int countMax;
    private boolean isClosed;

    /** One group's view of a queue. */
    public record Queue(String group, String topic, int queueId) {
        private int heapBytes() {
            return ENTRY_BYTES + group.length() + topic.length();
        }
    }

    private static final class Position {
        int epoch;
        long nextOffset;
    }

    /** @param countMax beyond it, or without memory, the queue that was pulled longest ago is forgotten */
    PulledPositions(MemoryAccount memory, int countMax) {
        this.memory = memory;
        this.charge = memory.newCharge(MemoryUse.SUBSCRIPTIONS);
        this.countMax = countMax;
    }

    boolean has(Queue queue) {
        return positions.containsKey(queue);
    }

    /** Returns the epoch in which the client was told to pull here. An offset of its own choice has none. */
    public int epochOfPull(Queue queue, long offset) {
        Position last = positions.get(queue);
        return last != null && offset == last.nextOffset ? last.epoch : EpochHistory.NO_EPOCH;
    }

    /** Returns the epoch of the pulls that have led to a committed offset, if any can have. */
    public int epochOfCommit(Queue queue, long offset) {
        Position last = positions.get(queue);
        return last != null && offset <= last.nextOffset ? last.epoch : EpochHistory.NO_EPOCH;
    }

    /** Records the response to a pull at a valid offset. */
    public void onPulled(Queue queue, int epoch, long nextOffset) {
        Position position = positions.get(queue);
        if (position == null) {
            if (isClosed || !makeRoom(queue.heapBytes())) {
                return;
            }
            position = new Position();
            positions.put(queue, position);
        }
        position.epoch = epoch;
        position.nextOffset = nextOffset;
    }

    private boolean makeRoom(int bytes) {
        boolean isFull = positions.size() >= countMax || !memory.hasHeadroom(MemoryUse.SUBSCRIPTIONS, bytes);
        if (isFull) {
            Iterator<Queue> eldest = positions.keySet().iterator();
            if (!eldest.hasNext()) {
                return false;
            }
            charge.add(-eldest.next().heapBytes());
            eldest.remove();
        }
        charge.add(bytes);
        return true;
    }

    void close() {
        isClosed = true;
        positions.clear();
        charge.resize(0);
    }
}
