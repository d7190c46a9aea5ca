package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.Removal;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.shard.command.CompactionKey;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Compacts one queue, and reads each message once for that. It maps the keys of the dirty messages, removes the clean
 * messages with those keys, and then the dirty ones that were overwritten. Each removal is right by itself, so a crash
 * may end the pass anywhere. Runs on the log's background thread.
 */
final class CleanerPass {
    private static final ReadLimits STEP = new ReadLimits(2_048, 1 << 20, 1 << 16);

    private final CommitLog log;
    private final DirtyRange range;
    private final LongPredicate isOld;
    private final boolean areTombstonesDue;
    private final OffsetMap latest;
    private final MessageRecord record = new MessageRecord();
    private final long dirtyOffset;

    /** Relative to {@link #dirtyOffset}. */
    private final BitSet overwritten = new BitSet();

    private final MarkerSweep markers;
    private long dirtyEnd;
    private long nextDirty;
    private long nextAborted;
    private long nextClean;
    private int nextOverwritten;
    private BitSet swept = new BitSet();
    private long sweptOffset;
    private boolean isSweptFull;
    private long keptBytes;
    private boolean hasTombstones;
    private boolean hasUnread;

    /** @param bytesMax the memory for keys; an eighth more is used for offsets */
    CleanerPass(CommitLog log, DirtyRange range, LongPredicate isOld, boolean areTombstonesDue, int bytesMax) {
        this.log = log;
        this.range = range;
        this.isOld = isOld;
        this.areTombstonesDue = areTombstonesDue;
        this.latest = new OffsetMap(bytesMax, log.logId() ^ log.committedPosition());
        this.dirtyOffset = Math.min(
                range.end(),
                Math.max(range.checkpoint.cleanOffset(), log.queues().minOffset(range.queueNo)));
        this.markers = new MarkerSweep(
                log.queues(),
                range.queueNo,
                offset -> offset >= dirtyOffset && overwritten.get((int) (offset - dirtyOffset)));
        this.nextDirty = dirtyOffset;
        this.dirtyEnd = Math.min(range.end(), dirtyOffset + bytesMax);
    }

    /** Runs one step, which finds one removal at most. Returns false if nothing was left to do. */
    boolean work(ReadScratch scratch, Consumer<Removal> removals) {
        Removal aborted =
                nextAborted < dirtyEnd ? log.queues().removalOfAborted(range.queueNo, nextAborted, dirtyEnd) : null;
        nextAborted = aborted == null ? dirtyEnd : aborted.firstOffset() + Removal.OFFSETS_MAX;
        if (aborted != null) {
            removals.accept(aborted);
        } else if (nextDirty < dirtyEnd) {
            nextDirty = read(nextDirty, this::map, scratch);
        } else if (nextClean < dirtyOffset) {
            nextClean = read(nextClean, this::sweep, scratch);
            if (!swept.isEmpty() && (isSweptFull || nextClean >= dirtyOffset)) {
                removals.accept(new Removal(range.queueNo, sweptOffset, swept));
                swept = new BitSet();
                isSweptFull = false;
            }
        } else {
            int first = overwritten.nextSetBit(nextOverwritten);
            if (first < 0) {
                return markers.work(dirtyEnd, removals);
            }
            nextOverwritten = first + Removal.OFFSETS_MAX;
            removals.accept(new Removal(range.queueNo, dirtyOffset + first, overwritten.get(first, nextOverwritten)));
        }
        return true;
    }

    /** Returns the offset to read next. */
    private long read(long from, RecordSink sink, ReadScratch scratch) {
        long offset = Math.max(from, log.queues().minOffset(range.queueNo));
        ReadResult result = log.reader().read(range.queueNo, offset, STEP, TagFilter.ALL, sink, scratch);
        hasUnread |= result.corruptCount() > 0;
        return switch (result.end()) {
            case QUEUE_END, BEHIND_MAX -> Long.MAX_VALUE;
            case LIMIT, BEFORE_MIN -> result.nextOffset();
        };
    }

    private boolean map(DirectBuffer buffer, int index, int length, long offset) {
        if (offset >= dirtyEnd) {
            return false;
        }
        int relative = (int) (offset - dirtyOffset);
        byte[] key = key(record.wrap(buffer, index, length));
        // A message without a key was sent before the topic became compacted.
        int obsolete = key == null ? relative : latest.put(key, relative, length);
        if (obsolete == OffsetMap.FULL) {
            dirtyEnd = offset;
            return false;
        }
        if (obsolete != OffsetMap.ABSENT) {
            overwritten.set(obsolete);
        }
        hasTombstones |= CompactionKey.isTombstone(record);
        return true;
    }

    private boolean sweep(DirectBuffer buffer, int index, int length, long offset) {
        sweptOffset = swept.isEmpty() ? offset : sweptOffset;
        isSweptFull = offset - sweptOffset >= Removal.OFFSETS_MAX;
        if (offset >= dirtyOffset || isSweptFull) {
            return false;
        }
        byte[] key = key(record.wrap(buffer, index, length));
        boolean isTombstone = CompactionKey.isTombstone(record);
        if (key == null || latest.contains(key) || (isTombstone && hasExpired(offset))) {
            swept.set((int) (offset - sweptOffset));
        } else {
            keptBytes += length;
            hasTombstones |= isTombstone;
        }
        return true;
    }

    private boolean hasExpired(long tombstoneOffset) {
        return areTombstonesDue
                && !range.checkpoint.hasUnread()
                && tombstoneOffset < range.checkpoint.tombstoneOffset()
                && isOld.test(record.storeTimestamp());
    }

    private static byte @Nullable [] key(MessageRecord message) {
        String key = CompactionKey.of(message);
        return key == null ? null : key.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether the pass has left dirty messages that are old enough. */
    boolean isPartial() {
        return dirtyEnd < range.end();
    }

    /** Returns the queue's next checkpoint, as a function of the time when the removals have been stored. */
    LongFunction<CleanerCheckpoint> checkpoint() {
        CleanerCheckpoint last = range.checkpoint;
        if (last.hasUnread() && !hasUnread) {
            // The skipped messages are repaired or gone. Their keys were never compared, so all are dirty again.
            return nowMs -> CleanerCheckpoint.NONE;
        }
        // Copies, so that the function does not keep the map in memory.
        long end = dirtyEnd;
        long bytes = keptBytes + latest.messageBytes();
        boolean isIncomplete = hasUnread;
        if (last.tombstoneOffset() > 0 && !areTombstonesDue) {
            return nowMs -> new CleanerCheckpoint(end, bytes, last.tombstoneOffset(), last.tombstoneMs(), isIncomplete);
        }
        long tombstoneOffset = hasTombstones ? end : 0;
        return nowMs -> new CleanerCheckpoint(end, bytes, tombstoneOffset, nowMs, isIncomplete);
    }
}
