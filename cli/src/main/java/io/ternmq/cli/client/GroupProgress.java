package io.ternmq.cli.client;

import io.ternmq.Partition;

/**
 * A group's committed offset in one queue.
 *
 * @param beginOffset the first retained offset; 0 if it was not looked up
 * @param consumerOffset the next offset that the group will consume
 */
public record GroupProgress(Partition queue, long beginOffset, long endOffset, long consumerOffset) {

    /** Returns the number of unconsumed messages that are still retained. */
    public long lag() {
        return Math.max(0, endOffset - Math.max(consumerOffset, beginOffset));
    }
}
