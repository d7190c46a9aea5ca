package io.ternmq.broker.receive;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.shard.claim.AcknowledgedOffsets;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A read that continues until the response is full, skipping records that do not match the group's filter or were
 * already acknowledged by lease. The number of records to scan is not known in advance, so the read proceeds in steps.
 * The first step assumes that all records match, and each further step scans twice as many records.
 */
final class FilteredRead implements RecordSink {
    /** The maximum number of records scanned per read, which keeps it short enough for an event loop. */
    static final int SCAN_COUNT_MAX = 2_048;
    /** The maximum bytes scanned per read. The last step may exceed it. */
    static final int SCAN_BYTES_MAX = 2 * 1024 * 1024;

    private static final int STEP_COUNT_MIN = 32;

    private final Wanted wanted;
    private final ReadLimits limits;
    private final RecordSink next;
    private int count;
    private int bytes;
    private boolean full;

    /**
     * Selects the records to pass on.
     *
     * @param matcher a filter on properties; null for all
     * @param done acknowledged offsets to skip; may be null
     */
    record Wanted(
            TagFilter tags,
            @Nullable RecordFilter matcher,
            @Nullable AcknowledgedOffsets done) {
        boolean includes(DirectBuffer buffer, int index, int length, long offset) {
            return (done == null || !done.contains(offset))
                    && (matcher == null || matcher.matches(buffer, index, length));
        }
    }

    /**
     * @param limits the limits of the response; only matching records count
     * @param next receives the matching records
     */
    FilteredRead(Wanted wanted, ReadLimits limits, RecordSink next) {
        this.wanted = wanted;
        this.limits = limits;
        this.next = next;
    }

    /**
     * Reads from the offset. The result counts only the records passed on; its end reason is that of the last step.
     */
    ReadResult read(LogReader log, int queueNo, long offset, ReadScratch scratch) {
        int stepCount = Math.max(STEP_COUNT_MIN, limits.countMax());
        int leftCount = SCAN_COUNT_MAX;
        long scannedBytes = 0;
        int corruptCount = 0;
        long at = offset;
        ReadResult step;
        do {
            stepCount = Math.min(stepCount, leftCount);
            ReadLimits stepLimits = new ReadLimits(stepCount, limits.bytesMax(), stepCount);
            step = log.read(queueNo, at, stepLimits, wanted.tags, this, scratch);
            leftCount -= (int) (step.nextOffset() - at);
            at = step.nextOffset();
            scannedBytes += step.bytes();
            corruptCount += step.corruptCount();
            stepCount *= 2;
        } while (step.end() == ReadResult.End.LIMIT && !full && leftCount > 0 && scannedBytes < SCAN_BYTES_MAX);
        return new ReadResult(at, count, bytes, corruptCount, step.end());
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        if (!wanted.includes(buffer, index, length, offset)) {
            return true;
        }
        boolean fits = count == 0 || bytes + (long) length <= limits.bytesMax();
        if (full || !fits || !next.accept(buffer, index, length, offset)) {
            full = true;
            return false;
        }
        count++;
        bytes += length;
        full = count >= limits.countMax();
        return true;
    }
}
