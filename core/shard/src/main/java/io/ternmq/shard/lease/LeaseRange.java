package io.ternmq.shard.lease;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.shard.delivery.Deadlines;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Neighbouring messages of a queue that one request leased for the first time. They share pop time, deadline and timer,
 * so each costs one bit. A message leaves the range when it is acknowledged, or is split off as a {@link MessageLease}
 * when anything else happens to it. Shard thread only.
 */
final class LeaseRange implements Deadlines.Timed {
    static final long NONE = -1;

    private final QueueLeases queue;
    private final long baseOffset;
    private final BitSet held = new BitSet();
    private int count;
    private long popTimeMs;
    private long deadlineMs;
    private @Nullable HostAddress holder;
    private boolean delivered;
    private long timerId = Deadlines.NONE;

    LeaseRange(QueueLeases queue, long baseOffset) {
        this.queue = queue;
        this.baseOffset = baseOffset;
    }

    long baseOffset() {
        return baseOffset;
    }

    int count() {
        return count;
    }

    long popTimeMs() {
        return popTimeMs;
    }

    /** Returns the lowest offset in the range, or {@link #NONE}. */
    long firstOffset() {
        return count == 0 ? NONE : baseOffset + held.nextSetBit(0);
    }

    boolean contains(long offset) {
        return offset >= baseOffset && offset - baseOffset < held.size() && held.get((int) (offset - baseOffset));
    }

    /** Returns the first offset from the given one on that is not in the range. */
    long endOfRun(long offset) {
        return baseOffset + held.nextClearBit((int) (offset - baseOffset));
    }

    void add(long firstOffset, int runCount) {
        int bit = (int) (firstOffset - baseOffset);
        held.set(bit, bit + runCount);
        count += runCount;
    }

    /** Removes consecutive messages, all of which must be in the range. */
    void remove(long firstOffset, int runCount) {
        int bit = (int) (firstOffset - baseOffset);
        held.clear(bit, bit + runCount);
        count -= runCount;
        if (count == 0) {
            queue.topic().deadlines().cancel(timerId);
            timerId = Deadlines.NONE;
        }
    }

    /** Copies the offsets in ascending order, and returns the index after the last. */
    int copyOffsets(long[] into, int index) {
        return LeaseHandle.copyOffsets(held, baseOffset, into, index);
    }

    void deliver(long newPopTimeMs, long newDeadlineMs, @Nullable HostAddress newHolder) {
        delivered = true;
        popTimeMs = newPopTimeMs;
        deadlineMs = newDeadlineMs;
        holder = newHolder;
        timerId = queue.topic().deadlines().schedule(this, newDeadlineMs);
    }

    /** Returns the lease that the message would have if it had been leased on its own. */
    MessageLease toLease(long offset) {
        MessageLease messageLease = new MessageLease(queue, offset);
        if (delivered) {
            messageLease.deliver(popTimeMs, deadlineMs, null, holder);
        }
        return messageLease;
    }

    @Override
    public void due(long nowMs) {
        timerId = Deadlines.NONE;
        queue.split(this).forEach(queue::expired);
    }
}
