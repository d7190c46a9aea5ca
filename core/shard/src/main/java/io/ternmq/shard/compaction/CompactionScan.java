package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogReader.ReadStatus;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.key.KeyBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.CompactionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages in a log range that must be retained. Some queues are compacted while their segments are deleted.
 * There a version is a message with the same key, and a message is retained if the log has no newer version.
 *
 * <p>The scan reads each message in the range once and looks up its key in the key index, so the work is proportional
 * to the range being deleted. A newer version counts only after it was read and its key compared, so hash collisions
 * lose nothing. In doubt, a message is retained.
 *
 * <p>A message without a body is a tombstone, unless it is marked as an empty value. A tombstone is normally dropped.
 * It is retained if compaction has copied an older version to a later log position, because that version would reappear
 * without the tombstone. It is also retained if earlier segments stay.
 *
 * <p>A message with a read error is retained. So is every later tombstone in its queue, because the tombstone may have
 * the same key. A message that fails validation is dropped. Read errors and validation failures are both counted and
 * reported as corruption.
 *
 * <p>{@link #work} runs on the log's background thread; the shard thread may read the results once {@link #isDone}.
 */
final class CompactionScan {
    /** Messages examined per step. */
    private static final int STEP_COUNT = 256;
    /** The maximum number of stored messages examined per key, newest first. Usually one is enough. */
    private static final int VERSIONS_MAX = 64;

    /** Reading a message costs about as much as examining this many index entries. */
    private static final int READ_COST = 100;

    private static final long NO_VERSION = -1;
    private static final long UNREADABLE = -2;

    private final CommitLog log;
    private final Liveness liveness;
    private final int[] queueNos;
    private final long begin;
    private final long before;
    private final boolean dropsTombstones;
    private final int retainedListBytesMax;
    private final SkippableChunks chunks;
    private final RetainedOffsets retained;
    private final IndexEntries entries = new IndexEntries(STEP_COUNT);
    private final IndexEntries entry = new IndexEntries(1);
    private final List<Candidate> candidates = new ArrayList<>();
    private final KeyBatch newest = new KeyBatch(STEP_COUNT);
    private final LongArrayList versions = new LongArrayList();
    private final MessageRecord record = new MessageRecord();

    private boolean isStarted;
    private int nextQueue;
    /** The last queue with an unreadable message. */
    private int unreadQueueNo = -1;

    private long nextOffset;
    private long endOffset;

    /** Between these offsets, the queue's positions ascend and precede the range. */
    private long unorderedEnd;

    private long ascendingBegin;

    private boolean remembersChunks = true;
    private boolean hasRetained;
    private boolean hasObsolete;
    private long liveBytes;
    private long keptBytes;
    private long cost;
    private boolean complete = true;
    private volatile boolean done;

    /**
     * A message in the scanned range.
     *
     * @param key null if the message is retained whatever its key, for example because it is unreadable
     */
    private record Candidate(
            int queueNo,
            long offset,
            long position,
            int size,
            @Nullable String key,
            boolean isTombstone) {
        long hash() {
            return CompactionKey.hash(queueNo, Objects.requireNonNull(key));
        }
    }

    /**
     * @param before the end of the range
     * @param retainedListBytesMax the size limit of the list of retained messages. If the list overflows, the listed
     *     messages are copied to the end of the log first, and another scan then finds the rest
     * @param chunks shared by the log's scans, which run one after the other
     */
    CompactionScan(
            CommitLog log,
            Liveness liveness,
            long begin,
            long before,
            int retainedListBytesMax,
            SkippableChunks chunks) {
        this.chunks = chunks;
        this.liveness = liveness;
        this.begin = begin;
        this.dropsTombstones = begin <= log.startPosition();
        this.retainedListBytesMax = retainedListBytesMax;
        this.log = log;
        this.queueNos = liveness.queueNos();
        this.before = before;
        this.retained = new RetainedOffsets(retainedListBytesMax);
    }

    /** Returns the queue at {@link #nextQueue}. The half messages come last, and are only counted. */
    private int queueNo() {
        return nextQueue < queueNos.length ? queueNos[nextQueue] : liveness.halfQueueNo();
    }

    private boolean hasQueue() {
        return nextQueue <= queueNos.length && queueNo() >= 0;
    }

    private void beginQueue() {
        if (hasQueue()) {
            int queueNo = queueNo();
            nextOffset = Math.max(
                    log.queues().minOffset(queueNo), liveness.firstOffsets().applyAsLong(queueNo));
            // In this order, because a sweep may extend the unordered part meanwhile.
            ascendingBegin = log.queues().endBefore(queueNo, begin);
            endOffset = log.queues().endBefore(queueNo, before);
            unorderedEnd = log.queues().movedEnd(queueNo);
            chunks.beginQueue(queueNo, nextOffset);
            skipAscending();
        }
    }

    private void skipAscending() {
        nextOffset = nextOffset >= unorderedEnd ? Math.max(nextOffset, ascendingBegin) : nextOffset;
    }

    /** Returns a new scan of the same range. */
    CompactionScan again() {
        return new CompactionScan(log, liveness, begin, before, retainedListBytesMax, chunks);
    }

    /** Call before the first step if moves are pending, which would make what the scan remembers wrong. */
    void distrustChunks() {
        remembersChunks = false;
    }

    /** Copies the index entry of an offset, and returns whether it is still to be moved. */
    boolean findLive(int queueNo, long offset, IndexEntries dst) {
        return liveness.copy(log.queues(), queueNo, offset, 1, dst) == 1
                && dst.firstOffset() == offset
                && (!dst.isHole(0) || dst.isMarker(0))
                && contains(dst.position(0));
    }

    private boolean contains(long position) {
        return position >= begin && position < before;
    }

    /** Returns whether any message is to be moved. */
    boolean hasRetained() {
        return hasRetained;
    }

    /** Returns whether the range has a message that a newer version replaces, or a tombstone that is not needed. */
    boolean hasObsolete() {
        return hasObsolete;
    }

    /** Returns whether this scan is for the same queues and ends within the given range. */
    boolean covers(int[] requestedQueueNos, long from, long to) {
        return before > from && before <= to && Arrays.equals(queueNos, requestedQueueNos);
    }

    long before() {
        return before;
    }

    boolean isDone() {
        return done;
    }

    /** Returns the size of all retained messages, including those that did not fit the list. */
    long liveBytes() {
        return liveBytes;
    }

    /** Returns the part of {@link #liveBytes} that was retained regardless of its key. */
    long keptBytes() {
        return keptBytes;
    }

    /** Returns the work done, as a number of index entries. */
    long cost() {
        return cost;
    }

    /** Returns whether all retained messages fit the list. */
    boolean isComplete() {
        return complete;
    }

    RetainedOffsets retained() {
        return retained;
    }

    /** Runs one step. The caller owns the scratch buffers and reuses them across scans. */
    void work(MessageSizes sizes, ReadScratch scratch, ReadScratch versionScratch) {
        if (!isStarted) {
            isStarted = true;
            chunks.beginScan(queueNos, begin, before);
            beginQueue();
        }
        for (int i = 0; i < STEP_COUNT && isQueueOutOfRange(); i++) {
            nextQueue++;
            beginQueue();
        }
        if (!hasQueue()) {
            retained.rewind();
            done = true;
            return;
        }
        collect(queueNo(), sizes, scratch);
        boolean known = candidates.stream().anyMatch(candidate -> candidate.key() != null) && findNewest();
        for (Candidate candidate : candidates) {
            if (candidate.key() == null
                    || (known
                            ? isRetained(candidate, versionScratch)
                            : isRetainedByAllVersions(candidate, versionScratch))) {
                liveBytes += candidate.size();
                if (candidate.queueNo() != liveness.halfQueueNo()) {
                    hasRetained = true;
                    complete &= retained.add(candidate.queueNo(), candidate.offset());
                }
            } else {
                hasObsolete = true;
            }
        }
    }

    private boolean isQueueOutOfRange() {
        return hasQueue() && endOffset <= nextOffset;
    }

    private void collect(int queueNo, MessageSizes sizes, ReadScratch scratch) {
        candidates.clear();
        newest.clear();
        int count = liveness.copy(log.queues(), queueNo, chunks.skip(nextOffset), STEP_COUNT, entries);
        long keptOffset = liveness.compactBefore().applyAsLong(queueNo);
        cost += count;
        for (int i = 0; i < count && entries.offset(i) < endOffset; i++) {
            if (!liveness.isLive(queueNo, entries, i)) {
                continue;
            }
            long position = entries.position(i);
            if (remembersChunks && entries.offset(i) < unorderedEnd) {
                chunks.observe(entries.offset(i), position);
            }
            if (!contains(position)) {
                continue;
            }
            if (entries.offset(i) >= keptOffset || entries.isMarker(i)) {
                int size = sizes.copyBytes(queueNo, entries, i);
                candidates.add(new Candidate(queueNo, entries.offset(i), position, size, null, false));
                keptBytes += size;
                continue;
            }
            cost += READ_COST;
            Candidate candidate = read(queueNo, i, scratch);
            if (candidate != null) {
                add(candidate);
            }
        }
        nextOffset = entries.firstOffset() + count;
        skipAscending();
        if (count == 0 || nextOffset >= endOffset) {
            nextQueue++;
            beginQueue();
        }
    }

    private void add(Candidate candidate) {
        candidates.add(candidate);
        if (candidate.key() == null) {
            unreadQueueNo = candidate.queueNo();
        } else {
            newest.add(candidate.hash());
        }
    }

    private boolean findNewest() {
        try {
            log.keys().findNewest(newest);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the message must be kept. The newest version of its key is usually enough to decide. */
    private boolean isRetained(Candidate candidate, ReadScratch scratch) {
        long position = newest.newest(candidate.hash());
        if (position < candidate.position()) {
            // The message was written before the topic became compacted. Its key is indexed when it is copied to the
            // end of the log.
            return true;
        }
        if (position == candidate.position()) {
            return !candidate.isTombstone() || mayHideUnread(candidate);
        }
        return offsetOfVersion(candidate, position, scratch) <= candidate.offset()
                && isRetainedByAllVersions(candidate, scratch);
    }

    private boolean isRetainedByAllVersions(Candidate candidate, ReadScratch scratch) {
        return candidate.isTombstone() ? shadowsOlderVersion(candidate, scratch) : isNewest(candidate, scratch);
    }

    /** Returns null if the message has no key or is corrupt. */
    private @Nullable Candidate read(int queueNo, int i, ReadScratch scratch) {
        long position = entries.position(i);
        Found<Candidate> found = new Found<>();
        ReadStatus status = log.reader()
                .readEntry(
                        entries,
                        i,
                        (buffer, index, length, recordOffset) -> {
                            record.wrap(buffer, index, length);
                            String key = CompactionKey.of(record);
                            if (key != null) {
                                found.result = new Candidate(
                                        queueNo,
                                        recordOffset,
                                        position,
                                        length,
                                        key,
                                        dropsTombstones && CompactionKey.isTombstone(record));
                            }
                            return true;
                        },
                        scratch);
        return status == ReadStatus.UNREADABLE
                ? new Candidate(queueNo, entries.offset(i), position, entries.size(i), null, false)
                : found.result;
    }

    private boolean mayHideUnread(Candidate tombstone) {
        return tombstone.queueNo() == unreadQueueNo;
    }

    /**
     * Returns whether no newer message with the same key is found at a higher log position. Lower positions are not
     * checked. A message there is older, unless it arrived while compaction was moving the candidate.
     */
    private boolean isNewest(Candidate candidate, ReadScratch scratch) {
        findVersions(candidate);
        for (int i = 0; i < versions.size() && versions.getLong(i) > candidate.position(); i++) {
            if (offsetOfVersion(candidate, versions.getLong(i), scratch) > candidate.offset()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the tombstone is still needed to hide an older message with the same key. It is not needed if the
     * key has a newer message.
     */
    private boolean shadowsOlderVersion(Candidate tombstone, ReadScratch scratch) {
        boolean hides = !findVersions(tombstone) || mayHideUnread(tombstone);
        for (int i = 0; i < versions.size() && versions.getLong(i) > tombstone.position(); i++) {
            long offset = offsetOfVersion(tombstone, versions.getLong(i), scratch);
            if (offset > tombstone.offset()) {
                return false;
            }
            hides |= offset == UNREADABLE || (offset >= 0 && offset < tombstone.offset());
        }
        return hides;
    }

    /** Returns false if the lookup failed or the result may be truncated. */
    private boolean findVersions(Candidate candidate) {
        try {
            return log.keys().find(candidate.hash(), 0, Long.MAX_VALUE, VERSIONS_MAX, versions) < VERSIONS_MAX;
        } catch (IOException e) {
            versions.clear();
            return false;
        }
    }

    /**
     * Returns the offset of the record at a position; {@link #NO_VERSION} if it is not a current message of this key
     * and queue; {@link #UNREADABLE} on a read error.
     */
    private long offsetOfVersion(Candidate candidate, long position, ReadScratch scratch) {
        Found<Long> found = new Found<>();
        ReadStatus status = log.reader()
                .tryReadAt(
                        candidate.queueNo(),
                        position,
                        (buffer, index, length, offset) -> {
                            String key = CompactionKey.of(record.wrap(buffer, index, length));
                            if (key != null && key.equals(candidate.key())) {
                                found.result = offset;
                            }
                            return true;
                        },
                        scratch);
        if (status == ReadStatus.UNREADABLE) {
            return UNREADABLE;
        }
        Long offset = found.result;
        return offset != null && isAt(candidate.queueNo(), offset, position) ? offset : NO_VERSION;
    }

    private boolean isAt(int queueNo, long offset, long position) {
        return log.queues().copy(queueNo, offset, 1, entry) == 1
                && entry.firstOffset() == offset
                && entry.position(0) == position;
    }

    private static final class Found<T> {
        private @Nullable T result;
    }
}
