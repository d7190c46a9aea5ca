package io.ternmq.shard.lease;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.window.MessageKeys;
import java.util.Arrays;
import java.util.function.Function;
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
    private final Function<String, @Nullable String> headers = name -> find(record, name);
    private final MessageKeys[] keys = new MessageKeys[COUNT_MAX];
    private final String[] lanes = new String[COUNT_MAX];
    private final @Nullable String[] originalTopics = new @Nullable String[COUNT_MAX];
    private final boolean[] known = new boolean[COUNT_MAX];
    private long readBytes;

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
        RecordSink sink = (buffer, index, length, offset) -> {
            if (offset - fromOffset >= count) {
                return false; // a gap in the queue led past the requested range
            }
            readBytes += length;
            keep(queue, (int) (offset - fromOffset), record.wrap(buffer, index, length), withLanes);
            return true;
        };
        var limits = new ReadLimits(count, BYTES_MAX, count);
        ReadResult result = queue.topic().index().readsUncommittedAt(queue.queueNo(), fromOffset)
                ? log.reader().readUncommitted(queue.queueNo(), fromOffset, limits, sink, scratch)
                : log.reader().read(queue.queueNo(), fromOffset, limits, TagFilter.ALL, sink, scratch);
        return (int) Math.min(count, result.nextOffset() - fromOffset);
    }

    private void keep(QueueLeases queue, int i, MessageRecord message, boolean withLanes) {
        keys[i] = queue.window().keysOf(OrderingKey.of(message), headers);
        if (withLanes) {
            String lane = find(message, PropertyNames.LANE);
            lanes[i] = lane == null ? "" : lane;
            originalTopics[i] = find(message, PropertyNames.RETRY_TOPIC);
        }
        known[i] = true;
    }

    /** Returns whether the i-th message exists and is intact. */
    boolean isKnown(int i) {
        return known[i];
    }

    /** Returns the size of all messages read so far. */
    long readBytes() {
        return readBytes;
    }

    MessageKeys key(int i) {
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

    private static @Nullable String find(MessageRecord record, String name) {
        return MessageProperties.find(record.buffer(), record.propertiesIndex(), record.propertiesLength(), name);
    }
}
