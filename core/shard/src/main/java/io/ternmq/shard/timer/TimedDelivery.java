package io.ternmq.shard.timer;

import io.ternmq.log.CommitLog;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.copy.DueDelivery;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.TimersMoved;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives the timing wheel. It fires the current second's timers, advances the hand (the wheel's cursor) to the next
 * second that has timers, and spills (cascades) the next coarse slot into finer slots. The fields of this class can
 * always be rebuilt from the shard state and the index. Shard thread only.
 */
public final class TimedDelivery implements Relocator {
    /** No timer is pending. */
    static final long NONE = Long.MAX_VALUE;

    /** Retention pauses if more than this fraction of the range would have to be copied. */
    private static final double RELOCATED_SHARE_MAX = 0.75;
    /** The command limit per iteration, so that client requests are not starved. */
    private static final int COMMANDS_MAX = 16;
    /**
     * The command limit per iteration for cascading a coarse slot into finer slots. It is low because a cascade has
     * about 15 minutes to finish. The limit is lifted if the timing wheel has to wait for the cascade.
     */
    private static final int SPILLS_MAX = 4;
    /**
     * How far the wheel's cursor may fall behind the current time while timers are pending. This is half the time span
     * that the finest level covers ahead of the cursor.
     */
    private static final int LAG_SECONDS_MAX = 512;

    private final CommitLog log;
    private final ShardState state;
    private final DueDelivery due;
    private final SlotMessages messages;
    private final SlotOrder order;
    private final BitSet occupied = new BitSet(TimerSlots.COUNT);
    private final IndexEntries entries = new IndexEntries(256);
    private int firstQueueNo = Integer.MAX_VALUE;
    private int watchedSlot;
    private long dueMs = NONE;

    public TimedDelivery(CommitLog log, ShardState state, DueDelivery due) {
        this.log = log;
        this.state = state;
        this.due = due;
        this.messages = new SlotMessages(log);
        this.order = new SlotOrder(log.queues());
    }

    /** Picks up the timers that are already pending. Call once the timer topic exists. */
    public void begin() {
        Topic topic = Objects.requireNonNull(state.topics().get(Names.TIMER_TOPIC));
        firstQueueNo = topic.queueNo(0); // the queues were created together, so their numbers are consecutive
        for (int slot = 0; slot < TimerSlots.COUNT; slot++) {
            occupied.set(slot, log.queues().nextOffset(queueNo(slot)) > timers().cursor(slot));
        }
        dueMs = 0; // check immediately
    }

    /** Marks a slot as occupied if the message was appended to its queue. */
    public void messageAppended(int queueNo, int tagHash, long offset) {
        int slot = queueNo - firstQueueNo;
        if (slot >= 0 && slot < TimerSlots.COUNT) {
            if (slot == watchedSlot) {
                order.appended(tagHash, offset);
            }
            occupied.set(slot);
            dueMs = 0;
        }
    }

    public void applied(ControlRecord record) {
        if (record instanceof TimersMoved moved) {
            moved(moved.slot());
        }
    }

    /** Returns when work is next due, in epoch milliseconds, or {@link Long#MAX_VALUE} if no timer is pending. */
    public long nextDueMs() {
        return dueMs;
    }

    /** Submits commands for the work that is due, and returns their count. */
    public int deliver(long nowMs, Consumer<Command> executor) {
        if (dueMs > nowMs) {
            return 0;
        }
        int count = 0;
        int spills = 0;
        Command next = next(nowMs);
        while (next != null && count < COMMANDS_MAX && spills < SPILLS_MAX) {
            if (!hasSpace()) {
                dueMs = nowMs + Decision.RETRY_MS;
                return count;
            }
            executor.accept(next);
            count++;
            if (next.isRejected()) {
                order.reset();
                dueMs = due.getAndClearFailed() ? nowMs : nowMs + Decision.RETRY_MS;
                return count;
            }
            spills += next instanceof MoveTimers && !isLate(nowMs) ? 1 : 0;
            next = next(nowMs);
        }
        dueMs = next == null ? nextCheckMs(nowMs) : nowMs;
        return count;
    }

    private boolean hasSpace() {
        return log.hasSpace(2L * SlotMessages.BYTES_MAX + log.limits().recordBytesMax(), true);
    }

    /** Returns the next command, or null if nothing is due. */
    private @Nullable Command next(long nowMs) {
        followHand();
        order.refresh(timers(), queueNo(watchedSlot));
        if (order.hasNext() && order.nextMs() <= nowMs) {
            return new FireTimers(this, watchedSlot);
        }
        long second = nextSecond(nowMs);
        if (second > timers().hand()) {
            return new InternalCommand(decision -> PlaceTimer.moveHand(decision, second));
        }
        for (int level = TimerSlots.LEVELS - 1; level > 0; level--) {
            int slot = TimerSlots.spilling(level, timers().hand());
            if (occupied.get(slot) && isCommitted(slot)) {
                return new MoveTimers(this, slot);
            }
        }
        return null;
    }

    /**
     * Updates this object when the timing wheel has advanced to another second, which other commands may also cause.
     * The slot of the previous second is then empty.
     */
    private void followHand() {
        if (watchedSlot != handSlot()) {
            moved(watchedSlot);
            watchedSlot = handSlot();
        }
    }

    /**
     * Returns the second to which the wheel's cursor should advance, or the cursor's current second if it should stay.
     */
    private long nextSecond(long nowMs) {
        long hand = timers().hand();
        long nowSecond = nowMs / TimerSlots.SECOND_MS;
        boolean stays = nowSecond <= hand
                || occupied.isEmpty()
                || (occupied.get(watchedSlot) && !order.isDone(nextOffset(watchedSlot)));
        if (stays) {
            return hand;
        }
        long last = Math.min(nowSecond, Math.min(lastBeforeBusy(1, hand), lastBeforeBusy(2, hand)));
        long busy = nextBusySlot(0, hand, Math.min(last + 1, TimerSlots.windowEnd(0, hand)));
        // Fired timers are live, and so are not erased, until the cursor leaves their slot.
        boolean moves = busy <= last || occupied.get(watchedSlot) || nowSecond - hand >= LAG_SECONDS_MAX;
        return moves ? Math.min(busy, last) : hand;
    }

    /**
     * Returns the last second before the level's next occupied slot. That slot must be cascaded into finer slots
     * before the wheel's cursor may enter it.
     */
    private long lastBeforeBusy(int level, long hand) {
        long end = TimerSlots.windowEnd(level, hand);
        long slot = nextBusySlot(level, hand, end);
        return slot == Long.MAX_VALUE ? slot : TimerSlots.firstSecond(level, slot) - 1;
    }

    /**
     * Returns the level's first occupied slot after the current slot and before {@code end}, or {@link Long#MAX_VALUE}
     * if there is none. The current slot is the one that contains the second {@code hand}.
     */
    private long nextBusySlot(int level, long hand, long end) {
        long slot = TimerSlots.slotOf(level, hand) + 1;
        while (slot < end && !occupied.get(TimerSlots.queueId(level, slot))) {
            slot++;
        }
        return slot < end ? slot : Long.MAX_VALUE;
    }

    private boolean isLate(long nowMs) {
        return nowMs / TimerSlots.SECOND_MS >= TimerSlots.nextPeriod(timers().hand());
    }

    private long nextCheckMs(long nowMs) {
        if (occupied.isEmpty()) {
            return NONE;
        }
        long hand = timers().hand();
        boolean spills = occupied.get(TimerSlots.spilling(1, hand)) || occupied.get(TimerSlots.spilling(2, hand));
        if (spills || !order.isScanned(nextOffset(watchedSlot))) {
            return nowMs; // retry in the next iteration, when the latest appends are committed
        }
        if (order.hasNext()) {
            return order.nextMs();
        }
        long last = hand + (occupied.get(watchedSlot) ? 1 : LAG_SECONDS_MAX);
        return Math.min(nextBusySlot(0, hand, last), last) * TimerSlots.SECOND_MS;
    }

    @Override
    public boolean relocate(long before, Consumer<Command> executor) {
        int count = 0;
        for (int slot = occupied.nextSetBit(0); slot >= 0 && count < SPILLS_MAX; slot = occupied.nextSetBit(slot + 1)) {
            while (count < SPILLS_MAX && firstPosition(slot) < before) {
                if (!hasSpace()) {
                    return false;
                }
                executor.accept(new MoveTimers(this, slot));
                count++;
            }
        }
        return count == 0;
    }

    /**
     * Returns whether retention should free the range; false if most of it is pending timers, which would only be
     * copied.
     */
    public boolean isWorthRelocating(long startPosition, long position) {
        double bytesMax = RELOCATED_SHARE_MAX * (position - startPosition);
        long bytes = 0;
        for (int slot = occupied.nextSetBit(0); slot >= 0 && bytes <= bytesMax; slot = occupied.nextSetBit(slot + 1)) {
            bytes += bytesBefore(slot, position, bytesMax);
        }
        return bytes <= bytesMax;
    }

    /** Returns the size of the pending timers that are stored before the position. */
    public long bytesBefore(long position) {
        return occupied.stream()
                .mapToLong(slot -> bytesBefore(slot, position, Double.MAX_VALUE))
                .sum();
    }

    private long bytesBefore(int slot, long position, double bytesMax) {
        long bytes = 0;
        long offset = timers().cursor(slot);
        while (bytes <= bytesMax && log.queues().copy(queueNo(slot), offset, entries.capacity(), entries) > 0) {
            for (int i = 0; i < entries.count(); i++) {
                if (entries.position(i) >= position) {
                    return bytes;
                }
                bytes += timers().isCancelled(slot, entries.offset(i)) ? 0 : entries.size(i);
            }
            offset = entries.firstOffset() + entries.count();
        }
        return bytes;
    }

    /**
     * Returns the time by which a timer is sorted within the current second, or -1 if the current slot has no timer at
     * this offset.
     */
    long placedMs(long offset) {
        int count = log.queues().copy(queueNo(handSlot()), offset, 1, entries);
        return count == 0 || entries.firstOffset() != offset
                ? -1
                : timers().hand() * TimerSlots.SECOND_MS + TimerKey.millisOf(entries.tagHash(0));
    }

    private long firstPosition(int slot) {
        int count = log.queues().copy(queueNo(slot), timers().cursor(slot), 1, entries);
        return count == 0 ? Long.MAX_VALUE : entries.position(0);
    }

    private boolean isCommitted(int slot) {
        return log.queues().maxOffset(queueNo(slot)) > timers().cursor(slot);
    }

    private void moved(int slot) {
        occupied.set(slot, nextOffset(slot) > timers().cursor(slot));
    }

    /** Returns the first occupied slot from this one on, or -1. */
    int nextOccupied(int slot) {
        return occupied.nextSetBit(slot);
    }

    DueDelivery due() {
        return due;
    }

    SlotMessages messages() {
        return messages;
    }

    SlotOrder order() {
        return order;
    }

    int handSlot() {
        return TimerSlots.queueId(0, timers().hand());
    }

    int queueNo(int slot) {
        return firstQueueNo + slot;
    }

    private long nextOffset(int slot) {
        return log.queues().nextOffset(queueNo(slot));
    }

    private Timers timers() {
        return state.timers();
    }
}
