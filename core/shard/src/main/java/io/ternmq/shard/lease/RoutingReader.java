package io.ternmq.shard.lease;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertiesSink;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.window.DeliveryKeys;
import java.util.Arrays;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the properties that determine who receives a message and when: the ordering key, the canary lane and, for a
 * retry, the original topic. Messages without an {@link OrderingKey} share the empty
 * key. Keys are compared by 64-bit hash; a collision only delays messages and never reorders them. Shard thread only.
 */
final class RoutingReader {
    static final int COUNT_MAX = 32;

    private static final int BYTES_MAX = 512 * 1024;

    private final CommitLog log;
    private final ReadScratch scratch = new ReadScratch();
    private final MessageRecord record = new MessageRecord();
    /** The properties of the message that is being read. */
    private final UnsafeBuffer properties = new UnsafeBuffer(0, 0);

    private final Function<String, @Nullable String> headers = this::find;
    private final DeliveryKeys[] keys = new DeliveryKeys[COUNT_MAX];
    private final String[] lanes = new String[COUNT_MAX];
    private final @Nullable String[] originalTopics = new @Nullable String[COUNT_MAX];
    private final boolean[] known = new boolean[COUNT_MAX];
    private long readBytes;
    private int corruptCount;

    RoutingReader(CommitLog log) {
        this.log = log;
    }

    /** Reads the ordering keys and fair keys of messages from an offset. Returns the number of offsets covered. */
    int readKeys(QueueLeases queue, long fromOffset, int count) {
        return read(queue, fromOffset, count, false);
    }

    /** Like {@link #readKeys}, but also reads lanes and original topics. */
    int readAll(QueueLeases queue, long fromOffset, int count) {
        return read(queue, fromOffset, count, true);
    }

    private int read(QueueLeases queue, long fromOffset, int count, boolean withLanes) {
        Arrays.fill(known, false);
        RecordSink sink = new PropertiesSink() {
            @Override
            public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
                record.wrap(buffer, index, length);
                properties.wrap(buffer, record.propertiesIndex(), record.propertiesLength());
                return take(record.sysFlag(), length, offset);
            }

            @Override
            public boolean acceptProperties(int sysFlag, DirectBuffer encoded, int length, long offset) {
                properties.wrap(encoded);
                return take(sysFlag, length, offset);
            }

            private boolean take(int sysFlag, int length, long offset) {
                if (offset - fromOffset >= count) {
                    return false; // a gap in the queue led past the requested range
                }
                readBytes += length;
                keep(queue, (int) (offset - fromOffset), sysFlag, withLanes);
                return true;
            }
        };
        var limits = new ReadLimits(count, BYTES_MAX, count);
        ReadResult result = queue.topic().index().readsUncommittedAt(queue.queueNo(), fromOffset)
                ? log.reader().readUncommitted(queue.queueNo(), fromOffset, limits, sink, scratch)
                : log.reader().read(queue.queueNo(), fromOffset, limits, TagFilter.ALL, sink, scratch);
        corruptCount = result.corruptCount();
        return (int) Math.min(count, result.nextOffset() - fromOffset);
    }

    private void keep(QueueLeases queue, int i, int sysFlag, boolean withLanes) {
        keys[i] = queue.window().keysOf(OrderingKey.of(sysFlag, properties, 0, properties.capacity()), headers);
        if (withLanes) {
            String lane = find(PropertyNames.LANE);
            lanes[i] = lane == null ? "" : lane;
            originalTopics[i] = find(PropertyNames.RETRY_TOPIC);
        }
        known[i] = true;
    }

    /** Returns whether the i-th message exists and is intact. */
    boolean isKnown(int i) {
        return known[i];
    }

    /** Returns true once for each corrupt message of the last read. Other unknown messages were aborted or deleted. */
    boolean takeCorrupt() {
        return corruptCount-- > 0;
    }

    /** Returns the size of all messages read so far. */
    long readBytes() {
        return readBytes;
    }

    DeliveryKeys key(int i) {
        return keys[i];
    }

    /** Returns the i-th message's lane, or empty. Valid after {@link #readAll}. */
    String lane(int i) {
        return lanes[i];
    }

    /** Returns the i-th message's original topic, or null if it is not a retry. Valid after {@link #readAll}. */
    @Nullable
    String originalTopic(int i) {
        return originalTopics[i];
    }

    private @Nullable String find(String name) {
        return MessageProperties.find(properties, 0, properties.capacity(), name);
    }
}
