package io.ternmq.cli.client;

import io.ternmq.Partition;
import io.ternmq.broker.admin.RedriveMarks;

/** A group's dead letters on one broker, and which of them were redriven. Not thread-safe. */
public final class DeadLetterQueue {

    private final Partition queue;
    private final long minOffset;
    private final long endOffset;
    private final RedriveMarks marks;

    DeadLetterQueue(Partition queue, long minOffset, long endOffset, RedriveMarks marks) {
        this.queue = queue;
        this.minOffset = minOffset;
        this.endOffset = endOffset;
        this.marks = marks;
        marks.advanceFloor(minOffset);
    }

    public Partition queue() {
        return queue;
    }

    /** Returns the oldest retained offset; {@link #endOffset} if the queue is empty. */
    public long minOffset() {
        return minOffset;
    }

    /** Returns the end offset at the time of the lookup. */
    public long endOffset() {
        return endOffset;
    }

    /** Returns the number of dead letters, including redriven ones. */
    public long count() {
        return endOffset - minOffset;
    }

    /** Returns the number of dead letters not yet redriven. */
    public long leftCount() {
        return Math.max(0, endOffset - marks.floor() - marks.aheadCount());
    }

    /** Returns the offset below which all dead letters were redriven. */
    public long firstLeftOffset() {
        return marks.floor();
    }

    public boolean isRedriven(MessageDetails message) {
        return marks.isRedriven(message.queueOffset(), message.position());
    }

    /** Returns whether the message can be marked as redriven; false if too many are already marked out of order. */
    public boolean canMark(MessageDetails message) {
        return message.queueOffset() <= marks.floor() || marks.hasCapacity();
    }

    /** Marks a dead letter as redriven. Also called for one marked earlier, once all before it are redriven. */
    public void markRedriven(MessageDetails message) {
        marks.markRedriven(message.queueOffset(), message.position());
    }

    /** Records that there are no messages from {@code from} up to, but excluding, {@code to}. */
    public void skipGap(long from, long to) {
        if (marks.floor() == from) {
            marks.advanceFloor(to);
        }
    }

    RedriveMarks marks() {
        return marks;
    }
}
