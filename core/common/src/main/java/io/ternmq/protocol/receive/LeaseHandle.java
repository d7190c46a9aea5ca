package io.ternmq.protocol.receive;

import io.ternmq.protocol.naming.Names;
import java.util.BitSet;

/**
 * Identifies the leases that one request acquired in one queue.
 *
 * @param offsets must not be modified
 * @param popTimeMs the time of delivery or last renewal, as returned by the shard
 */
@SuppressWarnings("ArrayRecordComponent") // created for one command, never compared
public record LeaseHandle(QueueRef queue, long[] offsets, long popTimeMs) {
    public static LeaseHandle of(String group, String topic, int queueId, long popTimeMs, long... offsets) {
        return new LeaseHandle(new QueueRef(group, topic, queueId), offsets, popTimeMs);
    }

    /** Returns the offset of each set bit, where bit 0 stands for {@code baseOffset}. */
    public static long[] offsetsOf(BitSet bits, long baseOffset) {
        long[] offsets = new long[bits.cardinality()];
        var _ = copyOffsets(bits, baseOffset, offsets, 0);
        return offsets;
    }

    /** Copies the offsets of the set bits in ascending order, and returns the index after the last. */
    public static int copyOffsets(BitSet bits, long baseOffset, long[] into, int index) {
        int next = index;
        for (int bit = bits.nextSetBit(0); bit >= 0; bit = bits.nextSetBit(bit)) {
            for (int end = bits.nextClearBit(bit); bit < end; bit++) {
                into[next++] = baseOffset + bit;
            }
        }
        return next;
    }

    public LeaseHandle withPopTime(long newPopTimeMs) {
        return new LeaseHandle(queue, offsets, newPopTimeMs);
    }

    /** Returns the topic in which a received message is stored: the subscribed topic, or the group's retry topic. */
    public static String storedTopic(String group, String topic, boolean isRetry) {
        return isRetry ? Names.retryTopic(group) : topic;
    }
}
