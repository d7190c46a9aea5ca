package io.ternmq.shard.delivery;

import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.shard.catalog.Topic;

/**
 * Computes how many queues of a topic consumers must read: the configured count, extended to the last queue that still
 * holds messages. After the queue count is reduced, consumers therefore still drain the removed queues, and no message
 * is lost. Thread-safe.
 */
public final class ReadableQueues {
    private final QueueIndex queues;

    public ReadableQueues(QueueIndex queues) {
        this.queues = queues;
    }

    /** Returns the number of queues to read, starting from queue 0. */
    public int count(Topic topic) {
        int count = topic.queueCount();
        while (count > topic.readQueues() && isEmpty(topic.queueNo(count - 1))) {
            count--;
        }
        return count;
    }

    private boolean isEmpty(int queueNo) {
        return Holes.skip(queues, queueNo, queues.minOffset(queueNo)) >= queues.highWatermark(queueNo);
    }
}
