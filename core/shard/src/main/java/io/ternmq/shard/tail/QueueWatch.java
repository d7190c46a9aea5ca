package io.ternmq.shard.tail;

import java.util.BitSet;
import org.agrona.collections.IntArrayList;

/**
 * Reports which of many queues have new committed messages. It costs two bits per queue, whereas a long poll costs a
 * kilobyte. Queues are identified by shard-wide number. Thread-safe.
 */
public final class QueueWatch implements AutoCloseable {
    private final Runnable signal;
    private final BitSet watched = new BitSet();
    private final BitSet changed = new BitSet();
    private IntArrayList changedInOrder = new IntArrayList();
    private volatile long position;
    private volatile boolean isClosed;

    /** @param signal runs once on the shard thread when there is something to {@link #drain}; must not block */
    public QueueWatch(Runnable signal) {
        this.signal = signal;
    }

    /** Watches the queue. Messages committed before this call may or may not be reported. */
    public synchronized void add(int queueNo) {
        watched.set(queueNo);
    }

    public synchronized void remove(int queueNo) {
        watched.clear(queueNo);
    }

    /** Returns the distinct watched queues that received messages since the last call. */
    public synchronized int[] drain() {
        int[] queueNos = changedInOrder.toIntArray();
        changedInOrder = new IntArrayList();
        for (int queueNo : queueNos) {
            changed.clear(queueNo);
        }
        return queueNos;
    }

    /**
     * Returns the log position up to which messages have been recorded. After the next {@link #drain}, every message
     * before this position has been reported. Returns 0 before the first commit.
     */
    public long position() {
        return position;
    }

    /** Reports that the log is readable up to the position, with new messages in these queues. Shard thread only. */
    public void committed(IntArrayList queueNos, long committedPosition) {
        boolean isFirstChange = markChanged(queueNos);
        position = committedPosition;
        if (isFirstChange) {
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

    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
