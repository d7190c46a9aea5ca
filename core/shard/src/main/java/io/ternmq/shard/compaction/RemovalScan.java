package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.EntryReader;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.index.Removal;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the removals in a log range that must outlive it. An index rebuild needs a removal as long as an earlier segment
 * has the removed message, which would otherwise return.
 *
 * <p>{@link #work} runs on the log's background thread; the shard thread may use the results once {@link #isDone}.
 */
public final class RemovalScan {
    /** If the removals take more memory than this, another scan finds the rest. */
    private static final int LISTED_BYTES_MAX = 4 << 20;

    /** What a removal takes besides its bits, in memory and in the log. */
    private static final int OVERHEAD_BYTES = 96;

    private static final long COMPLETE = -1;

    private final CommitLog log;
    private final Liveness liveness;
    private final long begin;
    private final PositionRanges parts;
    private final boolean keepsAll;
    private final Queue<Removal> removals = new ArrayDeque<>();

    private long position;
    private long bytes;
    private long restPosition = COMPLETE;
    private boolean isIntact = true;
    private volatile boolean done;

    /**
     * Call on the shard thread.
     *
     * @param keepsAll whether stale copies may exist, which the index does not know
     */
    public RemovalScan(CommitLog log, Liveness liveness, long begin, long end, boolean keepsAll) {
        this(
                log,
                liveness,
                begin,
                begin > log.startPosition() ? log.removalPositions().within(begin, end) : PositionRanges.EMPTY,
                keepsAll);
    }

    private RemovalScan(CommitLog log, Liveness liveness, long begin, PositionRanges parts, boolean keepsAll) {
        this.log = log;
        this.liveness = liveness;
        this.begin = begin;
        this.parts = parts;
        this.keepsAll = keepsAll;
        this.done = parts.count() == 0;
    }

    public boolean isDone() {
        return done;
    }

    /** Returns false if a part of the range is corrupt or unreadable, and may hide a removal. */
    public boolean isIntact() {
        return isIntact;
    }

    /** Returns the size of all removals to copy, including those that did not fit the list. */
    public long bytes() {
        return bytes;
    }

    /** Returns the removals that are still to be copied. */
    public Queue<Removal> removals() {
        return removals;
    }

    /** Returns a scan for the removals that did not fit the list, or null if all did. */
    public @Nullable RemovalScan rest() {
        return restPosition == COMPLETE
                ? null
                : new RemovalScan(log, liveness, begin, parts.within(restPosition, Long.MAX_VALUE), keepsAll);
    }

    public void work() {
        position = parts.ceiling(position);
        if (position == Long.MAX_VALUE) {
            done = true;
            return;
        }
        EntryReader.Step step = log.entryReader().read(position, parts.skip(position), this::visit);
        position = step.position();
        isIntact &= step.isIntact();
    }

    private void visit(EntryView entry) {
        if (bytes > LISTED_BYTES_MAX && restPosition == COMPLETE) {
            restPosition = entry.position();
        }
        for (entry.beginRows(); entry.nextRow(); ) {
            if (entry.kind() != RecordKind.REMOVED) {
                continue;
            }
            if (entry.isRecordValid()) {
                add(entry.removal());
            } else {
                isIntact = false;
            }
        }
    }

    /** A later copy of a batch needs no old removal, because its entry has one of its own. */
    private void add(Removal removal) {
        if (!liveness.hasQueue(removal.queueNo())) {
            return;
        }
        BitSet offsets = keepsAll ? removal.offsets() : log.queues().stillStored(removal, begin);
        long purgedCount = log.queues().trimmedOffset(removal.queueNo()) - removal.firstOffset();
        int first = offsets.nextSetBit((int) Math.max(0, Math.min(Removal.OFFSETS_MAX, purgedCount)));
        if (first >= 0) {
            bytes += OVERHEAD_BYTES + (offsets.length() - first) / Byte.SIZE;
            if (restPosition == COMPLETE) {
                removals.add(new Removal(
                        removal.queueNo(), removal.firstOffset() + first, offsets.get(first, offsets.length())));
            }
        }
    }
}
