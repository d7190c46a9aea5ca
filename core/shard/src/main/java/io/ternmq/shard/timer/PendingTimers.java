package io.ternmq.shard.timer;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;
import io.ternmq.shard.delay.DelayLevels;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Lists all timed and delay-level messages, one chunk per command, using only the index. Each step of the scan covers
 * one queue: first the timing wheel's slots from coarse to fine, then the delay levels. Timers move only to a finer
 * slot or to the end of their own, so the scan cannot miss one.
 */
public final class PendingTimers extends OutcomeCommand<PendingTimers.Chunk> {
    private static final int STEPS = TimerSlots.COUNT + DelayLevels.LEVEL_MAX;
    /** The maximum total size of a chunk's messages. The first message is always included. */
    private static final int BYTES_MAX = 1 << 20;

    private final QueueIndex queues;
    private final IndexEntries entries;
    private final List<Long> positions = new ArrayList<>();
    private int step;
    private long offset;

    /**
     * Pending messages of one queue, and where the scan continues.
     *
     * @param positions their log positions
     */
    public record Chunk(List<Long> positions, int step, long nextOffset) {
        public boolean isLast() {
            return step >= STEPS;
        }

        /** Returns false for delay-level messages, which cannot be recalled. */
        public boolean isTimer() {
            return step < TimerSlots.COUNT;
        }

        /** Returns the destination and due time of one of the chunk's messages. */
        public TimerKey keyOf(MessageRecord record) {
            TimerKey key = TimerKey.of(record);
            return isTimer() ? key : key.due(record.storeTimestamp() + DelayLevels.delayMs(delayLevel(step)));
        }
    }

    /** Continues after a chunk; step 0 and offset 0 start the scan. */
    public PendingTimers(QueueIndex queues, int step, long offset, int countMax, Outcome<Chunk> outcome) {
        super(outcome);
        this.queues = queues;
        this.step = step;
        this.offset = offset;
        this.entries = new IndexEntries(countMax);
    }

    private static int delayLevel(int step) {
        return step - TimerSlots.COUNT + 1;
    }

    @Override
    public boolean isChange() {
        return false;
    }

    @Override
    public void decide(Decision decision) {
        Timers timers = decision.state().timers();
        Topic wheel = PlaceTimer.topic(decision);
        Topic levels = Objects.requireNonNull(decision.state().topics().get(Names.SCHEDULE_TOPIC));
        for (; step < STEPS; step++, offset = 0) {
            int slot = TimerSlots.COUNT - 1 - step;
            int queueNo = slot >= 0 ? wheel.queueNo(slot) : levels.queueNo(DelayLevels.queueId(delayLevel(step)));
            long first = slot >= 0
                    ? timers.cursor(slot)
                    : decision.state().delayCursors().next(delayLevel(step));
            offset = Math.max(offset, Math.max(first, queues.minOffset(queueNo)));
            if (queues.copy(queueNo, offset, entries.capacity(), entries) > 0) {
                collect(timers, slot);
                return;
            }
            if (offset < decision.nextOffset(queueNo)) {
                // Timers moved to this queue in the current batch are not readable until the batch is committed.
                return;
            }
        }
    }

    private void collect(Timers timers, int slot) {
        long bytes = 0;
        for (int i = 0; i < entries.count() && (positions.isEmpty() || bytes + entries.size(i) <= BYTES_MAX); i++) {
            if (slot >= 0 ? NextTimers.isPending(timers, slot, entries, i) : !entries.isHole(i)) {
                positions.add(entries.position(i));
                bytes += entries.size(i);
            }
            offset = entries.offset(i) + 1;
        }
    }

    @Override
    protected Chunk result() {
        return new Chunk(positions, step, offset);
    }
}
