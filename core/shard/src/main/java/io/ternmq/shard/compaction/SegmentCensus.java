package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.SegmentExtent;
import io.ternmq.log.index.IndexEntries;
import java.util.Arrays;
import java.util.List;

/**
 * Estimates how much of each segment is live, as the size of its copies. It samples each queue's index, so its work is
 * proportional to the number of queues and of live segments, and not to that of messages. An estimate only selects a
 * segment; a {@link CompactionScan} then finds what is really in it.
 *
 * <p>{@link #work} runs on the log's background thread; the shard thread may read the results once {@link #isDone}.
 */
public final class SegmentCensus {
    private static final int SAMPLES_PER_SEGMENT = 128;

    /** The consecutive offsets in one sample. */
    private static final int SAMPLE_OFFSETS = 16;

    private static final int STRIDE_MAX = 1 << 16;
    private static final int STEP_SAMPLES = 256;

    private final CommitLog log;
    private final Liveness liveness;
    private final List<SegmentExtent> segments;
    private final long[] begins;
    private final long[] liveBytes;
    private final long sampleBytes;
    private final MessageSizes sizes;
    private final IndexEntries entries = new IndexEntries(SAMPLE_OFFSETS);

    /** The half messages' queue comes last. */
    private int nextQueue = -1;

    private int queueNo;
    private long offset;
    private long endOffset;
    private long sampledBytes;
    private long sampledCount;
    private long cost;
    private volatile boolean done;

    /** Call on the shard thread. */
    public SegmentCensus(CommitLog log, Liveness liveness, long segmentBytes, ReadScratch scratch) {
        this.log = log;
        this.liveness = liveness;
        this.segments = log.segments();
        this.begins = segments.stream().mapToLong(SegmentExtent::begin).toArray();
        this.liveBytes = new long[begins.length];
        this.sampleBytes = segmentBytes / SAMPLES_PER_SEGMENT;
        this.sizes = new MessageSizes(log.queues(), log.reader(), scratch);
    }

    public boolean isDone() {
        return done;
    }

    /** Returns the segments as they were when the census began. */
    public List<SegmentExtent> segments() {
        return segments;
    }

    public long liveBytes(int segment) {
        return liveBytes[segment];
    }

    /** Returns the work done, as a number of index entries. */
    public long cost() {
        return cost;
    }

    public void work() {
        for (int i = 0; i < STEP_SAMPLES && !done; i++) {
            if (offset < endOffset) {
                sample();
            } else {
                beginQueue();
            }
        }
    }

    private void beginQueue() {
        int[] queueNos = liveness.queueNos();
        queueNo = ++nextQueue < queueNos.length ? queueNos[nextQueue] : liveness.halfQueueNo();
        done = nextQueue > queueNos.length || queueNo < 0;
        if (!done) {
            offset = Math.max(
                    liveness.firstOffsets().applyAsLong(queueNo),
                    liveness.compactBefore().applyAsLong(queueNo));
            offset = Math.max(offset, log.queues().minOffset(queueNo));
            endOffset = log.queues().highWatermark(queueNo);
            sampledBytes = 0;
            sampledCount = 0;
            cost++;
        }
    }

    private void sample() {
        int count = liveness.copy(log.queues(), queueNo, offset, SAMPLE_OFFSETS, entries);
        cost += count + entries.skippedCount();
        if (count == 0 || entries.firstOffset() >= offset + SAMPLE_OFFSETS) {
            // Whole strides keep the next sample from always landing on a message.
            long stride = sampledCount == 0 ? 1 : stride(0);
            long holeCount = (entries.firstOffset() - offset) / stride * stride;
            offset = count == 0 ? endOffset : offset + Math.max(stride, holeCount);
            return;
        }
        int inSample = (int) Math.min(count, offset + SAMPLE_OFFSETS - entries.firstOffset());
        long bytes = 0;
        for (int i = 0; i < inSample; i++) {
            bytes += copyBytes(i);
        }
        sampledBytes += bytes;
        sampledCount += SAMPLE_OFFSETS;
        long stride = Math.max(SAMPLE_OFFSETS, Math.min(stride(bytes), endOffset - offset));
        for (int i = 0; i < inSample; i++) {
            int found = Arrays.binarySearch(begins, entries.position(i));
            liveBytes[Math.max(0, found >= 0 ? found : -found - 2)] += copyBytes(i) * stride / SAMPLE_OFFSETS;
        }
        offset += stride;
    }

    private long copyBytes(int i) {
        return liveness.isLive(queueNo, entries, i) ? sizes.copyBytes(queueNo, entries, i) : 0;
    }

    /** A large sample stands for fewer offsets. That errs towards too little, which the scan of a segment corrects. */
    private long stride(long bytesOfSample) {
        double bytesPerOffset = Math.max((double) sampledBytes / sampledCount, (double) bytesOfSample / SAMPLE_OFFSETS);
        double stride = sampleBytes / Math.max(1, bytesPerOffset);
        // Growing slowly keeps a few empty samples from hiding the rest of the queue.
        return (long) Math.max(SAMPLE_OFFSETS, Math.min(Math.min(stride, STRIDE_MAX), 4.0 * sampledCount));
    }
}
