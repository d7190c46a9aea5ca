package io.ternmq.log;

/**
 * The result of reading a queue.
 *
 * @param nextOffset where to continue: after all delivered, filtered and skipped messages
 * @param count number of messages passed to the sink
 * @param bytes their total size
 * @param corruptCount number of corrupt or unreadable messages skipped
 * @param end why the read stopped
 */
public record ReadResult(long nextOffset, int count, int bytes, int corruptCount, End end) {
    public enum End {
        /** The queue has no more committed messages. */
        QUEUE_END,
        /** A limit was reached, or the sink stopped the read. */
        LIMIT,
        /** {@code fromOffset} is before the queue's first message; nothing was read. */
        BEFORE_MIN,
        /** {@code fromOffset} is past the queue's end; nothing was read. */
        BEHIND_MAX
    }
}
