package io.ternmq.shard.state;

import io.ternmq.log.index.QueueTransactions;
import io.ternmq.protocol.upgrade.FeatureLevel;

/** The side effects of state changes on the log. Called from {@code apply}, on the shard thread. */
public interface StateEffects {
    /** Frees the index blocks of queues deleted by the record at the given position. */
    void dropQueues(int[] queueNos, long position);

    void trim(long position);

    /** Deletes a range of the log, by the record at the given position. */
    default void free(long begin, long end, long position) {}

    /** Deletes the messages of a queue before an offset. */
    default void trimQueue(int queueNo, long firstOffset) {}

    default void raiseFeatureLevel(FeatureLevel level) {}

    default void setTransactions(int queueNo, QueueTransactions transactions) {}

    /** Returns an offset before which the queue's index has no aborted message. */
    default long firstAborted(int queueNo) {
        return 0;
    }
}
