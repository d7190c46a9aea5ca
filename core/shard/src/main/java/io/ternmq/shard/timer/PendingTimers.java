package io.ternmq.shard.timer;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.delay.DelayLevels;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Lists all timed and delay-level messages, one chunk per command, using only the index. Each step of the scan covers
 * one queue: first the timing wheel's slots from coarse to fine, then the delay levels, then the {@link ForwardQueues},
 * whose messages are overdue. Timers move only to a later step or to the end of their queue, so the scan cannot miss one.
 */
public final class PendingTimers extends OutcomeCommand<PendingTimers.Chunk> {
    private static final int STEPS = TimerSlots.COUNT + DelayLevels.LEVEL_MAX;
    /** The maximum total size of a chunk's messages. The first message is always included. */
    private static final int BYTES_MAX = 1 << 20;

    private final QueueIndex queues;
    private final String topic;
    private final IndexEntries entries;
    private final NavigableSet<Long> offsets = new TreeSet<>();
    private int queueNo;
    private int step;
    private long offset;
    private boolean isLast;

    /**
     * Pending messages of one queue, and where the scan continues.
     *
     * @param offsets where they are in the queue
     */
    public record Chunk(int queueNo, NavigableSet<Long> offsets, int step, long nextOffset, boolean isLast) {

        /** Returns false for delay-level messages, which cannot be recalled. */
        public boolean isTimer() {
            return step < TimerSlots.COUNT;
        }

        /** Returns the destination and due time of one of the chunk's messages. */
        public TimerKey keyOf(MessageRecord record) {
            TimerKey key = TimerKey.of(record);
            if (step >= STEPS) {
                return key.dueMs() > 0 ? key : key.due(record.storeTimestamp());
            }
            return isTimer() ? key : key.due(record.storeTimestamp() + DelayLevels.delayMs(delayLevel(step)));
        }
    }

    /**
     * Continues after a chunk; step 0 and offset 0 start the scan.
     *
     * @param topic the wanted destination, or empty. The index does not know it, so a chunk can have those of others
     */
    public PendingTimers(QueueIndex queues, String topic, int step, long offset, int countMax, Outcome<Chunk> outcome) {
        super(outcome);
        this.queues = queues;
        this.topic = topic;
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
        Topic forward = decision.state().topics().get(Names.FORWARD_TOPIC);
        if (step < TimerSlots.COUNT && !topic.isEmpty() && timers.pendingCount(topic) == 0) {
            step = TimerSlots.COUNT;
            offset = 0;
        }
        for (; step < STEPS + (forward == null ? 0 : forward.queueCount()); step++, offset = 0) {
            int slot = TimerSlots.COUNT - 1 - step;
            long first;
            if (slot >= 0) {
                queueNo = wheel.queueNo(slot);
                first = timers.cursor(slot);
            } else if (step < STEPS) {
                queueNo = levels.queueNo(DelayLevels.queueId(delayLevel(step)));
                first = decision.state().delayCursors().next(delayLevel(step));
            } else {
                queueNo = Objects.requireNonNull(forward).queueNo(step - STEPS);
                first = ForwardQueues.cursor(decision.state(), step - STEPS);
            }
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
        isLast = true;
    }

    private void collect(Timers timers, int slot) {
        long bytes = 0;
        for (int i = 0; i < entries.count() && (offsets.isEmpty() || bytes + entries.size(i) <= BYTES_MAX); i++) {
            if (slot >= 0 ? NextTimers.isPending(timers, slot, entries, i) : !entries.isHole(i)) {
                offsets.add(entries.offset(i));
                bytes += entries.size(i);
            }
            offset = entries.offset(i) + 1;
        }
    }

    @Override
    protected Chunk result() {
        return new Chunk(queueNo, offsets, step, offset, isLast);
    }
}
