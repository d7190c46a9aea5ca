package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.IdDigest;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the copy of a delayed message by the key in its source's recall handle. A database's handle has only an estimate
 * of the due time, and only the digest of a long id.
 */
public final class FindCopiedTimer extends OutcomeCommand<Optional<TimerKey>> {
    /** Small, because every shard is asked, and another message can have the same id. */
    private static final long DRIFT_MS_MAX = 500;

    /** The index has no hash of a digest, so only the millisecond limits how many messages are read for one. */
    private static final long DIGEST_DRIFT_MS_MAX = 50;

    private static final int COPIED_COUNT = 1_024;

    private final LogReader reader;
    private final QueueIndex queues;
    private final TimerKey wanted;
    private final int wantedTagHash;
    private final boolean mayBeDigest;
    private final IndexEntries entries = new IndexEntries(COPIED_COUNT);
    private int level = TimerSlots.LEVELS - 1;
    private long second;
    private long offset;
    private @Nullable TimerKey nearest;

    public FindCopiedTimer(LogReader reader, QueueIndex queues, TimerKey wanted, Outcome<Optional<TimerKey>> outcome) {
        super(outcome);
        this.reader = reader;
        this.queues = queues;
        this.wanted = wanted;
        this.wantedTagHash = wanted.tagHash(wanted.dueMs());
        this.mayBeDigest = IdDigest.hasForm(wanted.uniqueKey());
        this.second = firstSecond();
    }

    private long firstSecond() {
        return Math.max(0, wanted.dueMs() - DRIFT_MS_MAX) / TimerSlots.SECOND_MS;
    }

    @Override
    public boolean isChange() {
        return false;
    }

    /** Scans from coarse to fine slots, the direction in which timers move. */
    @Override
    public void decide(Decision decision) {
        Timers timers = decision.state().timers();
        long lastSecond = firstSecond() + 2 * DRIFT_MS_MAX / TimerSlots.SECOND_MS;
        for (; level >= 0; level--, second = firstSecond()) {
            for (; second <= lastSecond; offset = 0) {
                long number = TimerSlots.slotOf(level, second);
                if (TimerSlots.holds(level, timers.hand(), second)
                        && !scan(decision, TimerSlots.queueId(level, number))) {
                    decision.continueLater(this);
                    return;
                }
                second = TimerSlots.firstSecond(level, number + 1);
            }
        }
    }

    /** Returns false if the slot has more entries than one iteration may scan. */
    private boolean scan(Decision decision, int slot) {
        Timers timers = decision.state().timers();
        int queueNo = PlaceTimer.topic(decision).queueNo(slot);
        offset = Math.max(offset, timers.cursor(slot));
        int scannedCount = 0;
        int readCount = 0;
        while (queues.copy(queueNo, offset, COPIED_COUNT, entries) > 0) {
            for (int i = 0; i < entries.count(); i++) {
                if (isCandidate(entries.tagHash(i)) && NextTimers.isUnfired(timers, slot, entries, i)) {
                    read(queueNo, entries.offset(i));
                    readCount++;
                }
            }
            offset = entries.firstOffset() + entries.count();
            scannedCount += entries.count();
            if (scannedCount >= RecallTimer.SCAN_COUNT_MAX || readCount >= SlotMessages.COUNT_MAX) {
                return false;
            }
        }
        return true;
    }

    private boolean isCandidate(int tagHash) {
        long apartMs = Math.abs(TimerKey.millisOf(tagHash) - TimerKey.millisOf(wantedTagHash));
        return TimerKey.isSameKey(tagHash, wantedTagHash)
                || (mayBeDigest && Math.min(apartMs, TimerSlots.SECOND_MS - apartMs) <= DIGEST_DRIFT_MS_MAX);
    }

    private void read(int queueNo, long at) {
        try (ReadScratch scratch = new ReadScratch()) {
            reader.read(
                    queueNo,
                    at,
                    ReadLimits.ONE,
                    TagFilter.ALL,
                    (buffer, index, length, _) -> {
                        inspect(new MessageRecord().wrap(buffer, index, length));
                        return true;
                    },
                    scratch);
        }
    }

    private void inspect(MessageRecord timer) {
        TimerKey key = TimerKey.of(timer);
        if (key.topic().equals(wanted.topic())
                && driftMs(key) <= (nearest == null ? DRIFT_MS_MAX : driftMs(nearest))
                && timer.property(PropertyNames.COPIED_FROM) != null
                && (key.uniqueKey().equals(wanted.uniqueKey())
                        || IdDigest.shorten(key.uniqueKey()).equals(wanted.uniqueKey()))) {
            nearest = key;
        }
    }

    private long driftMs(TimerKey key) {
        return Math.abs(key.dueMs() - wanted.dueMs());
    }

    @Override
    protected Optional<TimerKey> result() {
        return Optional.ofNullable(nearest);
    }
}
