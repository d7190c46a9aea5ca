package io.ternmq.broker.tail;

import java.util.BitSet;
import org.agrona.collections.IntArrayList;

/**
 * Reports which of many queues have new committed messages. It costs two bits for each queue, where a waiting read
 * would cost a kilobyte. Queues are named by their numbers in the shard. Thread-safe.
 */
public final class QueueWatch implements AutoCloseable {
    private final Runnable signal;
    private final BitSet watched = new BitSet();
    private final BitSet changed = new BitSet();
    private IntArrayList changedInOrder = new IntArrayList();
    private volatile boolean isClosed;

    /** @param signal run on the shard thread when there is something to {@link #drain}, once; must not block */
    public QueueWatch(Runnable signal) {
        this.signal = signal;
    }

    /** Watches the queue. Messages committed before this call may or may not be reported. */
    public synchronized void add(int queueNo) {
        watched.set(queueNo);
    }

    /** Stops watching the queue. */
    public synchronized void remove(int queueNo) {
        watched.clear(queueNo);
    }

    /** @return the watched queues that got messages since the last call, each once */
    public synchronized int[] drain() {
        int[] queueNos = changedInOrder.toIntArray();
        changedInOrder = new IntArrayList();
        for (int queueNo : queueNos) {
            changed.clear(queueNo);
        }
        return queueNos;
    }

    /** Shard thread only: messages in these queues were committed and can be read. */
    public void committed(IntArrayList queueNos) {
        if (markChanged(queueNos)) {
            signal.run();
        }
    }

    private synchronized boolean markChanged(IntArrayList queueNos) {
        boolean wasEmpty = changedInOrder.isEmpty();
        for (int i = 0; i < queueNos.size(); i++) {
            int queueNo = queueNos.getInt(i);
            if (watched.get(queueNo) && !changed.get(queueNo)) {
                changed.set(queueNo);
                changedInOrder.addInt(queueNo);
            }
        }
        return wasEmpty && !changedInOrder.isEmpty();
    }

    /** @return whether the shard may forget this watch */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
