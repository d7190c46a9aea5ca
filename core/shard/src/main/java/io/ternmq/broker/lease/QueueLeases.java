package io.ternmq.broker.lease;

import io.ternmq.broker.claim.DoneOffsets;
import io.ternmq.broker.record.LeasesChanged;
import io.ternmq.broker.record.OpenMessage;
import io.ternmq.broker.record.QueueStanding;
import io.ternmq.broker.state.LeasedQueue;
import io.ternmq.log.index.QueueIndex;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One group's leases in one queue: the in-flight messages and their state transitions. {@link QueueSelection} chooses
 * which of them a consumer gets. Shard thread only.
 */
final class QueueLeases implements LeasedQueue {
    /** The in-flight limit per queue; delivery of new messages pauses when it is reached. */
    static final int OPEN_MAX = 8_192;

    private final TopicLeases topic;
    private final int queueId;
    private final int queueNo;
    private final Long2ObjectHashMap<Lease> open = new Long2ObjectHashMap<>();
    private final ReadyMessages ready = new ReadyMessages();
    private final AudienceRules audiences;
    private final QueueSelection selection;
    private final QueueNotes notes;
    private @Nullable KeyChains chains;
    private long floorOffset;
    private long nextOffset;
    private long askedMs;
    private long handedOutMs;
    private boolean changed;

    /** @param floorOffset the committed offset */
    QueueLeases(TopicLeases topic, int queueId, int queueNo, long floorOffset) {
        this.topic = topic;
        this.queueId = queueId;
        this.queueNo = queueNo;
        this.floorOffset = floorOffset;
        this.nextOffset = floorOffset;
        this.audiences = new AudienceRules(topic, queueNo, ready);
        this.selection = new QueueSelection(this, ready, audiences);
        this.notes = new QueueNotes(this, floorOffset);
    }

    TopicLeases topic() {
        return topic;
    }

    int queueId() {
        return queueId;
    }

    int queueNo() {
        return queueNo;
    }

    QueueSelection selection() {
        return selection;
    }

    /** Records a base consumer's request. */
    void asked(long nowMs) {
        askedMs = nowMs;
    }

    /** Returns the time of the last request by a base consumer. */
    long askedMs() {
        return askedMs;
    }

    /** Returns whether a consumer is processing any of the messages. */
    boolean isInHands(long nowMs) {
        return open.values().stream().anyMatch(lease -> lease.isInHands(nowMs));
    }

    /** Returns whether a message was delivered since the given time, or is delayed. */
    boolean isWorkedOn(long sinceMs) {
        return handedOutMs > sinceMs || open.values().stream().anyMatch(lease -> lease.state() == Lease.State.DELAYED);
    }

    @Override
    public int heldCount() {
        return (int) open.values().stream()
                .filter(lease -> lease.state() == Lease.State.HELD)
                .count();
    }

    /** Returns the in-flight messages, unordered. */
    Stream<Lease> open() {
        return open.values().stream();
    }

    /** Returns the acknowledged offsets, including messages about to be dead-lettered. */
    DoneOffsets done() {
        long[] undone = open.values().stream()
                .filter(lease -> lease.state() != Lease.State.EXHAUSTED)
                .mapToLong(Lease::offset)
                .sorted()
                .toArray();
        return new DoneOffsets(nextOffset, undone);
    }

    /** Also closes the in-flight messages before the offset. */
    @Override
    public void passed(long offset) {
        open.values().stream().filter(lease -> lease.offset() < offset).toList().forEach(this::close);
        if (offset > nextOffset) {
            skipTo(offset);
        }
    }

    /** Returns the committed offset: everything before it is acknowledged. */
    long floorOffset() {
        return floorOffset;
    }

    /** Returns the first offset that was never delivered. */
    long nextOffset() {
        return nextOffset;
    }

    long lastPopTimeMs() {
        return open.values().stream().mapToLong(Lease::popTimeMs).max().orElse(0);
    }

    @Nullable
    Lease lease(long offset) {
        return open.get(offset);
    }


    /**
     * Restores the persisted state. Messages that consumers may still be processing stay invisible until their leases
     * expire.
     */
    void restore(QueueStanding noted, long lastOffset, long nowMs) {
        notes.restore(noted);
        nextOffset = Math.max(nextOffset, Math.min(noted.nextOffset(), lastOffset));
        noted.open().forEach(message -> reopen(message, true, nowMs));
        long handedOutEnd = Math.min(noted.markOffset(), lastOffset);
        while (nextOffset < handedOutEnd && hasRoom()) {
            if (!open.containsKey(nextOffset)) {
                reopen(new OpenMessage(nextOffset, 0, 0), false, nowMs); // may never have been delivered
            }
            nextOffset++;
        }
        advanceFloor();
        touch();
    }

    private void reopen(OpenMessage message, boolean isNoted, long nowMs) {
        if (message.offset() >= floorOffset) {
            Lease lease = new Lease(this, message.offset());
            long heldUntilMs = message.heldUntilMs() == 0 ? nowMs + notes.hiddenMs() : message.heldUntilMs();
            lease.restore(message, isNoted, message.isHeld() ? heldUntilMs : message.visibleMs(), topic.deadlines());
            put(lease);
        } else if (isNoted) {
            notes.closed(message.offset());
        }
    }

    /** Expires the leases held since before the restart, whose consumers are gone. */
    void releaseHeld() {
        open.values().stream().filter(Lease::isHeldSinceBefore).toList().forEach(this::expired);
    }


    /** Returns whether one more message may be in flight. */
    boolean hasRoom() {
        return open.size() < OPEN_MAX && topic.openMessages().hasRoom(topic);
    }

    /** Starts tracking a new message; skipped offsets before it count as acknowledged. */
    Lease open(long offset) {
        Lease lease = new Lease(this, offset);
        put(lease);
        nextOffset = offset + 1;
        return lease;
    }

    private void put(Lease lease) {
        Lease former = open.put(lease.offset(), lease);
        if (former == null) {
            topic.openMessages().opened();
        }
    }

    /** Treats all messages from the next offset up to the given one as acknowledged. */
    void skipTo(long offset) {
        nextOffset = offset;
        if (open.isEmpty()) {
            floorOffset = offset;
        }
        touch();
    }

    /**
     * Registers a delivery.
     *
     * @param leases already in the held state
     * @return the state to persist before responding, or null
     */
    @Nullable
    QueueStanding handedOut(List<Lease> leases, long leaseMs) {
        touch();
        handedOutMs = leases.get(0).popTimeMs();
        return notes.handedOut(leases, leaseMs);
    }

    // ---------------------------------------------------------------- state transitions

    /** Acknowledges a message. In ordered mode, it is closed only after all earlier messages of its key. */
    void acknowledge(Lease lease) {
        if (chains == null || chains.isFirst(lease)) {
            close(lease);
        } else {
            lease.moveTo(Lease.State.ACKNOWLEDGED, topic.deadlines());
            touch();
        }
    }

    /** Closes a lease and unblocks its successors. */
    void close(Lease lease) {
        Lease next = closeOne(lease);
        while (next != null && next.state() == Lease.State.ACKNOWLEDGED) {
            next = closeOne(next);
        }
        if (next != null && next.isVisible()) {
            makeReady(next);
        }
    }

    /** Returns the new head of the ordering key's chain if the lease was the head, otherwise null. */
    private @Nullable Lease closeOne(Lease lease) {
        lease.moveTo(Lease.State.CLOSED, topic.deadlines());
        if (open.remove(lease.offset()) != null) {
            topic.openMessages().closed(1);
        }
        if (lease.isNoted()) {
            notes.closed(lease.offset());
        }
        if (open.size() == OPEN_MAX - 1) {
            topic.hasNews(); // the queue is below its in-flight limit again
        }
        audiences.assign(lease, Audience.UNREAD);
        if (lease.offset() == floorOffset) {
            advanceFloor();
        }
        touch();
        return chains == null ? null : chains.remove(lease);
    }

    void expired(Lease lease) {
        if (lease.isExhausted(topic.retryMax())) {
            exhaust(lease);
        } else {
            makeReady(lease);
        }
        touch();
    }

    /** Reverts a delivery that never reached the consumer, without counting an attempt. */
    void takeBack(Lease lease, long visibleMs) {
        lease.takeBack(visibleMs, topic.deadlines());
        touch();
    }

    /** Reverts a delivery without counting an attempt, and makes the message available immediately. */
    void comesBack(Lease lease) {
        lease.uncount();
        makeReady(lease);
        touch();
    }

    /** Releases a message selected for a request that then failed. */
    void putBack(Lease lease) {
        if (lease.state() == Lease.State.HELD) {
            comesBack(lease);
        } else {
            makeReady(lease);
        }
    }

    /**
     * Reserves a message for the consumers of another topic. If too many are already reserved, the message is requeued
     * to the retry topic with a delay, or dead-lettered if that topic has no consumers.
     */
    void handOver(Lease lease, String toTopic, long nowMs) {
        if (!audiences.isReservedFull()) {
            audiences.assign(lease, lease.audience().ofTopic(toTopic));
            takeBack(lease, nowMs);
        } else if (topic.hasConsumersOf(toTopic, nowMs)) {
            takeBack(lease, nowMs + FailedMessages.FAR_MS);
            topic.failed(lease);
        } else {
            giveUp(lease, nowMs);
        }
    }

    /**
     * Schedules a retry. With a long delay the message waits on disk, unless that would break its ordering or lose its
     * priority.
     */
    void retryLater(Lease lease, long delayMs) {
        boolean isToStay = chains != null || keepsPriority() || lease.isRestored();
        if (delayMs >= FailedMessages.FAR_MS && !isToStay) {
            topic.failed(lease);
        }
        touch();
    }

    /**
     * In the retry topic, a message would queue behind lower priorities. But too many kept here would block new
     * messages.
     */
    private boolean keepsPriority() {
        return topic.isPrioritized() && open.size() <= OPEN_MAX / 2;
    }

    /** Dead-letters a message at its consumer's request. */
    void bury(Lease lease, String failure) {
        lease.failedBy(failure);
        exhaust(lease);
        touch();
    }

    /** Dead-letters a message without counting this delivery as an attempt. */
    void giveUp(Lease lease, long nowMs) {
        takeBack(lease, nowMs);
        exhaust(lease);
    }

    private void exhaust(Lease lease) {
        lease.moveTo(Lease.State.EXHAUSTED, topic.deadlines());
        topic.failed(lease);
    }

    /** Makes a message deliverable, or blocked if it is not the first of its ordering key. */
    void makeReady(Lease lease) {
        if (chains != null && !chains.isFirst(lease)) {
            lease.moveTo(Lease.State.BLOCKED, topic.deadlines());
            return;
        }
        lease.moveTo(Lease.State.READY, topic.deadlines());
        ready.add(lease);
        topic.hasNews();
    }

    /**
     * Ends orphaned leases: closes messages deleted by retention, and dead-letters messages reserved for a deleted
     * topic.
     *
     * @param isTopic tests whether a topic exists
     */
    void sweep(QueueIndex queues, Predicate<String> isTopic) {
        long minOffset = queues.minOffset(queueNo);
        if (floorOffset < minOffset) {
            open.values().stream()
                    .filter(lease -> lease.offset() < minOffset)
                    .toList()
                    .forEach(this::close);
        }
        for (String reservingTopic : ready.reservingTopics()) {
            if (!isTopic.test(reservingTopic)) {
                ready.take(audience -> reservingTopic.equals(audience.topic()), lease -> {
                    exhaust(lease);
                    return true;
                });
            }
        }
        ready.tidy();
    }


    /** Returns the in-flight messages by ordering key; null until the first ordered request. */
    @Nullable
    KeyChains chains() {
        return chains;
    }

    /** Switches the queue to ordered delivery. */
    KeyChains beginOrder(Routing routing) {
        KeyChains ordered = new KeyChains();
        chains = ordered;
        open.values().stream().sorted(Comparator.comparingLong(Lease::offset)).forEach(lease -> {
            int unused = routing.readKeys(queueNo, lease.offset(), 1);
            ordered.add(lease, routing.isKnown(0) ? routing.key(0) : 0);
        });
        return ordered;
    }

    // ---------------------------------------------------------------- persistence

    /** Marks the queue as having unpersisted changes. */
    void touch() {
        if (!changed) {
            changed = true;
            topic.changed(this);
        }
    }

    /** Returns the maximum size of the change record. */
    long noteBytes() {
        return notes.recordBytes(open.size());
    }

    /** Returns the lease changes since the last record. */
    LeasesChanged note(long nowMs) {
        changed = false;
        return notes.note(open.values(), nowMs);
    }

    /** Returns a record of the given leases and all closed ones, leaving other changes to the next {@link #note}. */
    LeasesChanged noteOnly(List<Lease> leases, long notedNextOffset) {
        return notes.noteOnly(leases, notedNextOffset);
    }

    /** Marks a clean shutdown: nothing more will be delivered. */
    void end() {
        notes.end();
        if (wantsOneMoreNote()) {
            touch();
        }
    }

    /**
     * Returns whether another record is needed, because a crash would hide undelivered messages or shorten a lease.
     */
    boolean wantsOneMoreNote() {
        return notes.markOffset() > nextOffset || notes.hasProvisional();
    }

    /** Returns whether the state can be rebuilt from the committed offset alone. */
    boolean isIdle() {
        return !changed && open.isEmpty() && notes.markOffset() <= nextOffset;
    }

    /** Ends all leases without notifying consumers. */
    void forget() {
        Collection<Lease> all = open.values();
        all.forEach(lease -> lease.moveTo(Lease.State.CLOSED, topic.deadlines()));
        topic.openMessages().closed(all.size());
        open.clear();
        ready.clear();
        audiences.clear();
        chains = null;
    }

    private void advanceFloor() {
        if (open.isEmpty()) {
            floorOffset = nextOffset;
        } else {
            while (floorOffset < nextOffset && !open.containsKey(floorOffset)) {
                floorOffset++;
            }
        }
    }
}
