package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;
import io.ternmq.shard.delay.DelayLevels;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Lists the timed and delay-level messages that are due next. Scans the timing wheel's slots from the current second
 * on, finest level first. The scan stops when no remaining slot can hold an earlier timer than those already found. The
 * scan restarts if a coarse slot is cascaded into finer slots while it runs.
 */
public final class NextTimers extends OutcomeCommand<NextTimers.Found> {
    public static final int COUNT_MAX = 1_000;

    /** The read limit per query; the result is incomplete once it is reached. */
    static final int READS_MAX = 50_000;

    /**
     * The maximum number of messages read per iteration. The reads may hit the disk, so the limit is the same as for
     * moving timers between slots.
     */
    private static final int READS_PER_ITERATION = SlotMessages.COUNT_MAX;

    private static final int ENTRIES_PER_ITERATION = 16_384;
    private static final int RESTARTS_MAX = 8;
    private static final int COPIED_COUNT = 1_024;
    private static final ReadLimits SOME = new ReadLimits(READS_PER_ITERATION, 4 << 20, READS_PER_ITERATION);

    private final LogReader reader;
    private final QueueIndex queues;
    private final Wanted query;
    private final IndexEntries entries = new IndexEntries(COPIED_COUNT);
    private final MessageRecord record = new MessageRecord();
    private final TreeSet<PendingTimer> nearest = new TreeSet<>(Comparator.comparingLong(PendingTimer::dueMs)
            .thenComparing(timer -> timer.key().topic())
            .thenComparing(timer -> timer.key().uniqueKey())
            .thenComparing(timer -> timer.key().uniqueKey().isEmpty() ? timer.offsetId() : ""));
    private int level;
    private long slotNumber;
    private long offset;
    private long spilledTo = -1;
    private int restarts;
    private int reads;
    private boolean complete = true;
    private int delayLevel;
    private long delayOffset;

    /**
     * Selects timers.
     *
     * @param topic the destination topic; empty for any
     * @param uniqueKey a message's unique key, used together with the topic; empty for any
     * @param countMax 1 to {@link #COUNT_MAX}
     */
    public record Wanted(String topic, String uniqueKey, int countMax) {}

    /**
     * A pending timer.
     *
     * @param offsetId the offset message id of its current position
     * @param isTimer false for a delay-level message, which cannot be recalled
     */
    public record PendingTimer(TimerKey key, String offsetId, boolean isTimer) {
        long dueMs() {
            return key.dueMs();
        }
    }

    /**
     * The query result.
     *
     * @param timers in due order
     * @param complete false if the scan stopped at a limit
     */
    public record Found(List<PendingTimer> timers, boolean complete) {}

    public NextTimers(LogReader reader, QueueIndex queues, Wanted query, Outcome<Found> outcome) {
        super(outcome);
        this.reader = reader;
        this.queues = queues;
        this.query = query;
    }

    @Override
    public boolean isChange() {
        return false;
    }

    @Override
    public void decide(Decision decision) {
        Timers timers = decision.state().timers();
        restartIfSpilled(timers);
        int readsBefore = reads;
        int scanned = 0;
        try (ReadScratch scratch = new ReadScratch()) {
            while (!isDone(timers)) {
                if (reads - readsBefore >= READS_PER_ITERATION || scanned >= ENTRIES_PER_ITERATION) {
                    decision.continueLater(this);
                    return;
                }
                scanned += scanSlot(decision, timers, scratch);
            }
            while (delayLevel <= DelayLevels.LEVEL_MAX && complete) {
                if (reads - readsBefore >= READS_PER_ITERATION) {
                    decision.continueLater(this);
                    return;
                }
                scanDelayLevel(decision, scratch);
            }
        }
    }

    /**
     * Restarts the scan if timers were cascaded into finer slots since it began. The scan could otherwise miss a timer
     * or see one twice.
     */
    private void restartIfSpilled(Timers timers) {
        long now = 0;
        for (int slot = TimerSlots.queueId(1, 0); slot < TimerSlots.COUNT; slot++) {
            now += timers.cursor(slot);
        }
        if (now == spilledTo) {
            return;
        }
        if (restarts == RESTARTS_MAX) {
            complete = false;
            return;
        }
        restarts++;
        spilledTo = now;
        nearest.clear();
        delayLevel = 1;
        delayOffset = 0;
        level = 0;
        enter(timers, TimerSlots.slotOf(0, timers.hand()));
    }

    private void enter(Timers timers, long number) {
        slotNumber = number;
        offset = timers.cursor(TimerSlots.queueId(level, number));
    }

    private boolean isDone(Timers timers) {
        if (reads >= READS_MAX) {
            complete = false;
            return true;
        }
        if (!query.topic().isEmpty() && timers.pendingCount(query.topic()) == 0) {
            return true;
        }
        boolean isFull = nearest.size() >= query.countMax();
        while (level < TimerSlots.LEVELS) {
            boolean isOver = slotNumber >= TimerSlots.windowEnd(level, timers.hand())
                    || (isFull
                            && TimerSlots.firstSecond(level, slotNumber) * TimerSlots.SECOND_MS
                                    > nearest.last().dueMs());
            if (!isOver) {
                return false;
            }
            level++;
            if (level < TimerSlots.LEVELS) {
                enter(timers, TimerSlots.slotOf(level, timers.hand()));
            }
        }
        return true;
    }

    /** Scans the slot's next entries or moves to the next slot. Returns the number of entries scanned. */
    private int scanSlot(Decision decision, Timers timers, ReadScratch scratch) {
        int slot = TimerSlots.queueId(level, slotNumber);
        int queueNo = PlaceTimer.topic(decision).queueNo(slot);
        // With a key filter, almost no message has to be read, so more entries can be scanned at once.
        int countMax = query.uniqueKey().isEmpty() ? READS_PER_ITERATION : COPIED_COUNT;
        int count = queues.copy(queueNo, offset, countMax, entries);
        if (count == 0) {
            enter(timers, slotNumber + 1);
            return 1;
        }
        int keyTagHash = new TimerKey(query.topic(), query.uniqueKey(), 0).tagHash(0);
        DeletedTopics deleted = DeletedTopics.of(decision.state());
        int runStart = 0;
        for (int i = 0; i <= entries.count(); i++) {
            boolean isWanted = i < entries.count()
                    && (query.uniqueKey().isEmpty() || TimerKey.isSameKey(entries.tagHash(i), keyTagHash))
                    && isPending(timers, slot, entries, i);
            if (!isWanted) {
                read(queueNo, entries.firstOffset() + runStart, entries.firstOffset() + i, deleted, scratch);
                runStart = i + 1;
            }
        }
        offset = entries.firstOffset() + entries.count();
        return entries.count();
    }

    static boolean isPending(Timers timers, int slot, IndexEntries entries, int i) {
        return isUnfired(timers, slot, entries, i) && !timers.isCancelled(slot, entries.offset(i));
    }

    /** Returns whether the timer has not fired yet. Cancellation is ignored. */
    static boolean isUnfired(Timers timers, int slot, IndexEntries entries, int i) {
        boolean isHand = slot == TimerSlots.queueId(0, timers.hand());
        long placedMs = timers.hand() * TimerSlots.SECOND_MS + TimerKey.millisOf(entries.tagHash(i));
        return !entries.isHole(i) && !(isHand && timers.hasFired(placedMs, entries.offset(i)));
    }

    /** Reads consecutive timers together, because neighbours in the log then share one read of the file. */
    private void read(int queueNo, long from, long to, DeletedTopics deleted, ReadScratch scratch) {
        reads += (int) (to - from);
        for (long next = from; next < to; ) {
            int count = (int) (to - next);
            ReadResult result = reader.read(
                    queueNo,
                    next,
                    new ReadLimits(count, SOME.bytesMax(), count),
                    TagFilter.ALL,
                    (buffer, index, length, found) -> {
                        record.wrap(buffer, index, length);
                        if (found < to
                                && !isTooLate(TimerKey.dueMsOf(record))
                                && TimerKey.isFor(query.topic(), record)
                                && !deleted.contains(record)) {
                            add(pending(record, TimerKey.of(record), true));
                        }
                        return true;
                    },
                    scratch);
            next = Math.max(next + 1, result.nextOffset());
        }
    }

    private boolean isTooLate(long dueMs) {
        return nearest.size() >= query.countMax() && dueMs > nearest.last().dueMs();
    }

    /** Scans one delay level, whose messages are due in the order in which they were stored. */
    private void scanDelayLevel(Decision decision, ReadScratch scratch) {
        Topic levels = Objects.requireNonNull(decision.state().topics().get(Names.SCHEDULE_TOPIC));
        long from = Math.max(delayOffset, decision.state().delayCursors().next(delayLevel));
        long delayMs = DelayLevels.delayMs(delayLevel);
        boolean[] isLater = {false};
        ReadResult result = reader.read(
                levels.queueNo(DelayLevels.queueId(delayLevel)),
                from,
                SOME,
                TagFilter.ALL,
                (buffer, index, length, offset) -> {
                    record.wrap(buffer, index, length);
                    TimerKey key = TimerKey.of(record).due(record.storeTimestamp() + delayMs);
                    isLater[0] = isTooLate(key.dueMs());
                    if (!isLater[0]) {
                        reads++;
                        if (!DeletedTopics.of(decision.state()).contains(record)) {
                            add(pending(record, key, false));
                        }
                    }
                    return !isLater[0];
                },
                scratch);
        delayOffset = result.nextOffset();
        if (isLater[0] || result.end() != ReadResult.End.LIMIT) {
            delayLevel++;
            delayOffset = 0;
        }
        complete = reads < READS_MAX;
    }

    private static PendingTimer pending(MessageRecord record, TimerKey key, boolean isTimer) {
        return new PendingTimer(key, new OffsetMessageId(record.storeHost(), record.position()).encode(), isTimer);
    }

    private void add(PendingTimer timer) {
        boolean matches =
                (query.topic().isEmpty() || query.topic().equals(timer.key().topic()))
                        && (query.uniqueKey().isEmpty()
                                || query.uniqueKey().equals(timer.key().uniqueKey()));
        if (matches && nearest.add(timer) && nearest.size() > query.countMax()) {
            nearest.pollLast();
        }
    }

    @Override
    protected Found result() {
        return new Found(List.copyOf(nearest), complete);
    }
}
