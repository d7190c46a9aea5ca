package io.ternmq.shard.timer;

import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.TimerCancelled;
import io.ternmq.shard.record.TimerHandMoved;
import io.ternmq.shard.record.TimersAdded;
import io.ternmq.shard.record.TimersMoved;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.Objects;

/**
 * Places a timed message in its slot. The message must be addressed to {@link Names#TIMER_TOPIC} and have the
 * properties set by {@link TimerRule#addDestination}.
 *
 * @param requestHash by which the key index finds the timer for a {@linkplain TimerCallRule retry}, or as a
 *     {@link SendAttempt}; 0 for none
 */
public record PlaceTimer(TimerKey key, long requestHash) implements AppendRule {
    private static final long[] NO_KEYS = {};

    public PlaceTimer(TimerKey key) {
        this(key, 0);
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        return true;
    }

    @Override
    public long dueMs(EncodedMessage message) {
        return key.dueMs();
    }

    @Override
    public void append(EncodedMessage message, int queueNo, Decision decision) {
        append(message, decision, true);
    }

    /** @param isFirst whether it is the command's first timer; the state does not yet show the earlier ones */
    void append(EncodedMessage message, Decision decision, boolean isFirst) {
        if (isFirst && hand(decision) > decision.state().timers().hand()) {
            moveHand(decision, hand(decision));
        }
        EncodedMessage placed = place(decision, message, key, requestHash == 0 ? NO_KEYS : new long[] {requestHash});
        message.appended(placed.queueOffset(), placed.position());
        appended(message, decision);
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        decision.append(new TimersAdded(key.topic(), 1));
    }

    /**
     * Appends a timer to the finest slot that covers it, and returns the appended message. An overdue timer fires
     * next.
     */
    static EncodedMessage place(Decision decision, EncodedMessage message, TimerKey key) {
        return place(decision, message, key, NO_KEYS);
    }

    private static EncodedMessage place(Decision decision, EncodedMessage message, TimerKey key, long[] keyHashes) {
        var placed = new EncodedMessage(
                message.buffer(), message.index(), message.length(), key.tagHash(placedMs(decision, key)), keyHashes);
        decision.append(placed, topic(decision).queueNo(slot(decision, key)));
        return placed;
    }

    /** Cancels a timer of an existing topic, which frees its bytes. */
    static void cancel(Decision decision, TimerCancelled timer) {
        cancel(decision, timer, false);
    }

    /** @param isDelivered whether the command stores a copy in the topic, where the bytes then count */
    static void cancel(Decision decision, TimerCancelled timer, boolean isDelivered) {
        decision.append(timer);
        decision.charges().ended(topic(decision).queueNo(timer.slot()), timer.offset(), isDelivered);
    }

    /** Returns the slot in which the current command places a timer. */
    static int slot(Decision decision, TimerKey key) {
        return TimerSlots.place(hand(decision), placedMs(decision, key) / TimerSlots.SECOND_MS);
    }

    private static long placedMs(Decision decision, TimerKey key) {
        long firedMs = Math.max(decision.state().timers().firedMs(), hand(decision) * TimerSlots.SECOND_MS);
        return Math.max(key.dueMs(), firedMs);
    }

    /** The wheel's cursor does not advance while no timer is pending, so the next timer makes it catch up. */
    private static long hand(Decision decision) {
        Timers timers = decision.state().timers();
        return timers.pendingCount() == 0
                ? Math.max(timers.hand(), decision.nowMs() / TimerSlots.SECOND_MS)
                : timers.hand();
    }

    /**
     * Advances the hand, the timing wheel's cursor, to the given second. All timers of the current second must have
     * fired or been cancelled.
     */
    static void moveHand(Decision decision, long second) {
        Timers timers = decision.state().timers();
        int slot = TimerSlots.queueId(0, timers.hand());
        long end = decision.nextOffset(topic(decision).queueNo(slot));
        if (end > timers.cursor(slot)) {
            decision.append(new TimersMoved(slot, timers.cursor(slot), end));
        }
        decision.append(new TimerHandMoved(second));
    }

    static Topic topic(Decision decision) {
        return Objects.requireNonNull(decision.state().topics().get(Names.TIMER_TOPIC));
    }
}
