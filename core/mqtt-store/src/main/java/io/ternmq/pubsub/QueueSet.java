package io.ternmq.pubsub;

import java.util.BitSet;
import org.agrona.collections.IntArrayQueue;

/** A FIFO set of queue numbers. Not thread-safe. */
final class QueueSet {
    private final IntArrayQueue order = new IntArrayQueue(-1);
    private final BitSet members = new BitSet();

    void add(int queueNo) {
        if (!members.get(queueNo)) {
            members.set(queueNo);
            order.addInt(queueNo);
        }
    }

    /** Removes and returns the oldest member; the set must not be empty. */
    int remove() {
        int queueNo = order.removeInt();
        members.clear(queueNo);
        return queueNo;
    }

    boolean contains(int queueNo) {
        return members.get(queueNo);
    }

    int size() {
        return order.size();
    }

    boolean isEmpty() {
        return order.isEmpty();
    }
}
