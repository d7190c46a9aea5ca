package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;
import io.ternmq.shard.record.FirstSendForgotten;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.record.TimerCancelled;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;

/**
 * Cancels all timers with a given key. Searches the slots that cover the key's due time. A partial key hash in the
 * index is compared first, so that few messages are read. The result is the number of cancelled timers, including
 * timers that an earlier recall cancelled and that are not yet due.
 */
public final class RecallTimer extends OutcomeCommand<Integer> {
    /** The index entries scanned per iteration before yielding. */
    static final int SCAN_COUNT_MAX = 16_384;

    private static final int COPIED_COUNT = 1_024;

    private final LogReader reader;
    private final QueueIndex queues;
    private final TimerKey key;
    private final int keyTagHash;
    private final IndexEntries entries = new IndexEntries(COPIED_COUNT);
    private final MessageRecord record = new MessageRecord();
    private int level = TimerSlots.LEVELS - 1;
    private long scannedOffset;
    private int cancelledCount;

    /** @param outcome receives the count; 0 if the message was already delivered or never sent */
    public RecallTimer(LogReader reader, QueueIndex queues, TimerKey key, Outcome<Integer> outcome) {
        super(outcome);
        this.reader = reader;
        this.queues = queues;
        this.key = key;
        this.keyTagHash = key.tagHash(0);
    }

    @Override
    public void decide(Decision decision) {
        if (!decision.admitsRecords(this, Decision.RECORDS_BYTES)) {
            return;
        }
        try (ReadScratch scratch = new ReadScratch()) {
            if (!scan(decision, scratch)) {
                decision.continueLater(this);
            }
        }
    }

    /** Returns whether the scan is complete. Scans from coarse to fine slots, the direction in which timers move. */
    private boolean scan(Decision decision, ReadScratch scratch) {
        Timers timers = decision.state().timers();
        long second = key.dueMs() / TimerSlots.SECOND_MS;
        int left = SCAN_COUNT_MAX;
        for (; level >= 0 && key.dueMs() >= timers.firedMs(); level--) {
            if (TimerSlots.holds(level, timers.hand(), second)) {
                int slot = TimerSlots.queueId(level, TimerSlots.slotOf(level, second));
                left -= cancelIn(decision, slot, left, scratch);
            }
            if (left <= 0) {
                return false;
            }
            scannedOffset = 0;
        }
        if (key.dueMs() < timers.firedMs()) { // a timer that was overdue when sent is in the current slot
            scannedOffset = 0;
            cancelIn(decision, TimerSlots.queueId(0, timers.hand()), Integer.MAX_VALUE, scratch);
        }
        return true;
    }

    /** Returns the number of entries scanned; at least {@code countMax} if more may remain. */
    private int cancelIn(Decision decision, int slot, int countMax, ReadScratch scratch) {
        int queueNo = PlaceTimer.topic(decision).queueNo(slot);
        long offset = Math.max(scannedOffset, decision.state().timers().cursor(slot));
        int scanned = 0;
        while (scanned < countMax && queues.copy(queueNo, offset, COPIED_COUNT, entries) > 0) {
            for (int i = 0; i < entries.count(); i++) {
                if (TimerKey.isSameKey(entries.tagHash(i), keyTagHash)
                        && NextTimers.isUnfired(decision.state().timers(), slot, entries, i)) {
                    cancel(decision, slot, queueNo, entries.offset(i), scratch);
                }
            }
            scanned += entries.count();
            offset = entries.firstOffset() + entries.count();
        }
        scannedOffset = offset;
        return scanned;
    }

    private void cancel(Decision decision, int slot, int queueNo, long offset, ReadScratch scratch) {
        reader.read(
                queueNo,
                offset,
                ReadLimits.ONE,
                TagFilter.ALL,
                (buffer, index, length, at) -> {
                    boolean matches =
                            TimerKey.of(record.wrap(buffer, index, length)).equals(key);
                    if (matches && !decision.state().timers().isCancelled(slot, offset)) {
                        decision.append(new TimerCancelled(slot, offset, key.topic()));
                        removeDeduplicationEntry(decision);
                    }
                    cancelledCount += matches ? 1 : 0;
                    return true;
                },
                scratch);
    }

    /** Removes the deduplication entry, so that a recalled message may be sent again. */
    private void removeDeduplicationEntry(Decision decision) {
        Topic topic = decision.state().topics().get(key.topic());
        if (topic != null && topic.deduplicationMs() > 0) {
            decision.append(new FirstSendForgotten(key.topic(), MessageId.of(key.topic(), key.uniqueKey())));
        }
    }

    @Override
    protected Integer result() {
        return cancelledCount;
    }
}
