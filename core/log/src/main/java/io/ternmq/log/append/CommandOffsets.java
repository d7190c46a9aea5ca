package io.ternmq.log.append;

import io.ternmq.log.index.QueueIndex;
import org.agrona.collections.Int2IntHashMap;

/**
 * Assigns offsets to the messages of a command. The queue index is only updated when the command ends, so this class
 * counts the pending messages per queue. Writer thread only.
 */
public final class CommandOffsets {
    private static final int NO_QUEUE = -1;

    private final Int2IntHashMap otherCounts = new Int2IntHashMap(0);
    /** Queue of the last message; usually also the queue of the next one. */
    private int lastQueueNo = NO_QUEUE;

    private int lastCount;
    private long lastOffset;

    public void clear() {
        lastQueueNo = NO_QUEUE;
        lastCount = 0;
        if (!otherCounts.isEmpty()) {
            otherCounts.clear();
        }
    }

    public long next(QueueIndex queues, int queueNo) {
        return queueNo == lastQueueNo ? lastOffset + 1 : queues.nextOffset(queueNo) + count(queueNo);
    }

    public void appended(int queueNo, long offset, int addedCount) {
        lastOffset = offset + addedCount - 1;
        if (queueNo != lastQueueNo) {
            int count = count(queueNo);
            if (lastQueueNo != NO_QUEUE) {
                otherCounts.put(lastQueueNo, lastCount);
            }
            lastQueueNo = queueNo;
            lastCount = count;
        }
        lastCount += addedCount;
    }

    private int count(int queueNo) {
        if (queueNo == lastQueueNo) {
            return lastCount;
        }
        return otherCounts.isEmpty() ? 0 : otherCounts.get(queueNo);
    }
}
