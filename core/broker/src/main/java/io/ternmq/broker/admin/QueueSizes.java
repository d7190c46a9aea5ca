package io.ternmq.broker.admin;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.shard.compaction.MessageSizes;

/** Estimates the size of a queue from samples of its index, because all topics share one log. Not thread-safe. */
final class QueueSizes {
    private static final int SAMPLES = 8;

    private final QueueIndex queues;
    private final MessageSizes sizes;
    private final int sampleOffsets;
    private final IndexEntries entries;

    /** @param sampleOffsets the consecutive offsets in one sample; a queue that the samples cover is counted exactly */
    QueueSizes(QueueIndex queues, MessageSizes sizes, int sampleOffsets) {
        this.queues = queues;
        this.sizes = sizes;
        this.sampleOffsets = sampleOffsets;
        this.entries = new IndexEntries(sampleOffsets);
    }

    double bytes(int queueNo, long fromOffset) {
        long begin = Math.max(queues.minOffset(queueNo), fromOffset);
        long count = Math.max(0, queues.maxOffset(queueNo) - begin);
        long samples = Math.min(SAMPLES, count);
        long sampledCount = 0;
        long sampledBytes = 0;
        for (int i = 0; i < samples; i++) {
            long from = begin + count * i / samples;
            long to = Math.min(from + sampleOffsets, begin + count * (i + 1) / samples);
            sampledCount += to - from;
            sampledBytes += bytesBetween(queueNo, from, to);
        }
        return samples == 0 ? 0 : (double) sampledBytes / sampledCount * count;
    }

    private long bytesBetween(int queueNo, long from, long to) {
        long bytes = 0;
        long next = from;
        while (next < to && queues.copy(queueNo, next, (int) (to - next), entries) > 0) {
            for (int i = 0; i < entries.count() && entries.offset(i) < to; i++) {
                bytes += entries.isHole(i) ? 0 : sizes.recordBytes(queueNo, entries, i);
            }
            next = entries.firstOffset() + entries.count();
        }
        return bytes;
    }
}
