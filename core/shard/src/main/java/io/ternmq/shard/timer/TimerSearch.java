package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.JobPlaced;
import io.ternmq.shard.record.TimerCancelled;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the unfired timers with a given key, in the slots that cover its due time. A partial key hash in the index is
 * compared first, so that few messages are read. Shard thread only.
 */
final class TimerSearch {

    private static final int COPIED_COUNT = 1_024;

    private final LogReader reader;
    private final QueueIndex queues;
    private final TimerKey key;
    private final Predicate<MessageRecord> isWanted;
    private final int keyTagHash;
    private final IndexEntries entries = new IndexEntries(COPIED_COUNT);
    private final MessageRecord record = new MessageRecord();
    private int level = TimerSlots.LEVELS - 1;
    private long scannedOffset;
    private int matchCount;
    private boolean isComplete;
    private boolean hasUnreadable;
    private List<TimerCancelled> pending = new ArrayList<>();
    private final List<JobPlaced> jobs = new ArrayList<>();

    TimerSearch(LogReader reader, QueueIndex queues, TimerKey key) {
        this(reader, queues, key, timer -> true);
    }

    TimerSearch(LogReader reader, QueueIndex queues, TimerKey key, Predicate<MessageRecord> isWanted) {
        this.isWanted = isWanted;
        this.reader = reader;
        this.queues = queues;
        this.key = key;
        this.keyTagHash = key.tagHash(0);
    }

    /** Scans about so many index entries, and returns the records that would cancel the pending timers among them. */
    List<TimerCancelled> next(Decision decision, int countMax) {
        pending = new ArrayList<>();
        jobs.clear();
        try (ReadScratch scratch = new ReadScratch()) {
            isComplete = scan(decision, countMax, scratch);
        }
        return pending;
    }

    /** Returns the keyed jobs among the timers that the last call of {@link #next} has found. */
    List<JobPlaced> jobs() {
        return jobs;
    }

    boolean isComplete() {
        return isComplete;
    }

    /** Returns the number of timers found, including cancelled ones. */
    int matchCount() {
        return matchCount;
    }

    /** Returns whether a slot had timers of the current batch, which cannot be read until it is committed. */
    boolean hasUnreadable() {
        return hasUnreadable;
    }

    /** Returns whether the scan is complete. Scans from coarse to fine slots, the direction in which timers move. */
    private boolean scan(Decision decision, int countMax, ReadScratch scratch) {
        Timers timers = decision.state().timers();
        long second = key.dueMs() / TimerSlots.SECOND_MS;
        int left = countMax;
        for (; level >= 0 && key.dueMs() >= timers.firedMs(); level--) {
            if (TimerSlots.holds(level, timers.hand(), second)) {
                int slot = TimerSlots.queueId(level, TimerSlots.slotOf(level, second));
                left -= scanSlot(decision, slot, left, scratch);
            }
            if (left <= 0) {
                return false;
            }
            scannedOffset = 0;
        }
        if (key.dueMs() < timers.firedMs()) { // a timer that was overdue when sent is in the current slot
            scannedOffset = 0;
            scanSlot(decision, TimerSlots.queueId(0, timers.hand()), Integer.MAX_VALUE, scratch);
        }
        return true;
    }

    /** Returns the number of entries scanned; at least {@code countMax} if more may remain. */
    private int scanSlot(Decision decision, int slot, int countMax, ReadScratch scratch) {
        int queueNo = PlaceTimer.topic(decision).queueNo(slot);
        long offset = Math.max(scannedOffset, decision.state().timers().cursor(slot));
        int scanned = 0;
        while (scanned < countMax && queues.copy(queueNo, offset, COPIED_COUNT, entries) > 0) {
            for (int i = 0; i < entries.count(); i++) {
                if (TimerKey.isSameKey(entries.tagHash(i), keyTagHash)
                        && NextTimers.isUnfired(decision.state().timers(), slot, entries, i)) {
                    inspect(decision, slot, queueNo, entries.offset(i), scratch);
                }
            }
            scanned += entries.count();
            offset = entries.firstOffset() + entries.count();
        }
        scannedOffset = offset;
        hasUnreadable |= queues.maxOffset(queueNo) < decision.nextOffset(queueNo);
        return scanned;
    }

    private void inspect(Decision decision, int slot, int queueNo, long offset, ReadScratch scratch) {
        reader.read(
                queueNo,
                offset,
                ReadLimits.ONE,
                TagFilter.ALL,
                (buffer, index, length, at) -> {
                    boolean matches =
                            TimerKey.of(record.wrap(buffer, index, length)).equals(key) && isWanted.test(record);
                    if (matches && !decision.state().timers().isCancelled(slot, offset)) {
                        pending.add(new TimerCancelled(slot, offset, key.topic()));
                        JobPlaced job = decision.state().jobs().jobOf(record, slot, offset);
                        if (job != null) {
                            jobs.add(job);
                        }
                    }
                    matchCount += matches ? 1 : 0;
                    return true;
                },
                scratch);
    }
}
