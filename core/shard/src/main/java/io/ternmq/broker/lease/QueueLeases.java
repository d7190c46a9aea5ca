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
 * The leases that one group has of one queue: its open messages, and what becomes of each. Which of them a consumer gets is decided by {@link
 * QueueSelection}. Shard thread only.
 */
final class QueueLeases implements LeasedQueue {
    /** So many messages of a queue are open at most; further ones wait until some are done. */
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

    /** @param floorOffset everything before is done */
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

    /** A consumer of the base wants messages of it. */
    void asked(long nowMs) {
        askedMs = nowMs;
    }

    /** When a consumer of the base wanted messages of it last. */
    long askedMs() {
        return askedMs;
    }

    /** Whether a consumer works on a message of it. */
    boolean isInHands(long nowMs) {
        return open.values().stream().anyMatch(lease -> lease.isInHands(nowMs));
    }

    /** Whether messages of it were handed out since then, or one is delayed. */
    boolean isWorkedOn(long sinceMs) {
        return handedOutMs > sinceMs || open.values().stream().anyMatch(lease -> lease.state() == Lease.State.DELAYED);
    }

    @Override
    public int heldCount() {
        return (int) open.values().stream()
                .filter(lease -> lease.state() == Lease.State.HELD)
                .count();
    }

    /** Its open messages, without order. */
    Stream<Lease> open() {
        return open.values().stream();
    }

    /** What is done of it by now; what becomes a dead letter is. */
    DoneOffsets done() {
        long[] undone = open.values().stream()
                .filter(lease -> lease.state() != Lease.State.EXHAUSTED)
                .mapToLong(Lease::offset)
                .sorted()
                .toArray();
        return new DoneOffsets(nextOffset, undone);
    }

    /** What was left open before that is done, too. */
    @Override
    public void passed(long offset) {
        open.values().stream().filter(lease -> lease.offset() < offset).toList().forEach(this::close);
        if (offset > nextOffset) {
            skipTo(offset);
        }
    }

    /** Everything before is done. */
    long floorOffset() {
        return floorOffset;
    }

    /** The first offset that was never handed out. */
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

    // ---------------------------------------------------------------- restarts

    /** Goes on as the log says. What consumers may still work on stays hidden until their leases are over. */
    void restore(QueueStanding noted, long lastOffset, long nowMs) {
        notes.restore(noted);
        nextOffset = Math.max(nextOffset, Math.min(noted.nextOffset(), lastOffset));
        noted.open().forEach(message -> reopen(message, true, nowMs));
        long handedOutEnd = Math.min(noted.markOffset(), lastOffset);
        while (nextOffset < handedOutEnd && hasRoom()) {
            if (!open.containsKey(nextOffset)) {
                reopen(new OpenMessage(nextOffset, 0, 0), false, nowMs); // perhaps nobody ever had it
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

    /** No consumer that held a message before the start is there any more. */
    void releaseHeld() {
        open.values().stream().filter(Lease::isHeldSinceBefore).toList().forEach(this::expired);
    }

    // ---------------------------------------------------------------- new messages

    /** @return whether one more message may be opened */
    boolean hasRoom() {
        return open.size() < OPEN_MAX && topic.openMessages().hasRoom(topic);
    }

    /** Opens the next message, or a later one when those before it are done. */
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

    /** Everything from the next message up to this offset is done. */
    void skipTo(long offset) {
        nextOffset = offset;
        if (open.isEmpty()) {
            floorOffset = offset;
        }
        touch();
    }

    /**
     * Consumers got messages.
     *
     * @param leases they are held already
     * @return what must be recorded first, or null
     */
    @Nullable
    QueueStanding handedOut(List<Lease> leases, long leaseMs) {
        touch();
        handedOutMs = leases.get(0).popTimeMs();
        return notes.handedOut(leases, leaseMs);
    }

    // ---------------------------------------------------------------- what becomes of an open message

    /** Its consumer says that it is done. In order it is so only once all before it of its key are. */
    void acknowledge(Lease lease) {
        if (chains == null || chains.isFirst(lease)) {
            close(lease);
        } else {
            lease.moveTo(Lease.State.ACKNOWLEDGED, topic.deadlines());
            touch();
        }
    }

    /** The message is done. */
    void close(Lease lease) {
        Lease next = closeOne(lease);
        while (next != null && next.state() == Lease.State.ACKNOWLEDGED) {
            next = closeOne(next);
        }
        if (next != null && next.isVisible()) {
            makeReady(next);
        }
    }

    /** @return who is first of its ordering key now because this one was; or null */
    private @Nullable Lease closeOne(Lease lease) {
        lease.moveTo(Lease.State.CLOSED, topic.deadlines());
        if (open.remove(lease.offset()) != null) {
            topic.openMessages().closed(1);
        }
        if (lease.isNoted()) {
            notes.closed(lease.offset());
        }
        if (open.size() == OPEN_MAX - 1) {
            topic.hasNews(); // there is room again for what comes next
        }
        audiences.assign(lease, Audience.UNREAD);
        if (lease.offset() == floorOffset) {
            advanceFloor();
        }
        touch();
        return chains == null ? null : chains.remove(lease);
    }

    /** A lease came to its deadline. */
    void expired(Lease lease) {
        if (lease.isExhausted(topic.retryMax())) {
            exhaust(lease);
        } else {
            makeReady(lease);
        }
        touch();
    }

    /** It did not arrive: that was no attempt. */
    void takeBack(Lease lease, long visibleMs) {
        lease.takeBack(visibleMs, topic.deadlines());
        touch();
    }

    /** It did not arrive, and whoever is next may have it at once: that was no attempt. */
    void comesBack(Lease lease) {
        lease.uncount();
        makeReady(lease);
        touch();
    }

    /** It was chosen for somebody who is not given anything. */
    void putBack(Lease lease) {
        if (lease.state() == Lease.State.HELD) {
            comesBack(lease);
        } else {
            makeReady(lease);
        }
    }

    /**
     * It did not arrive, as it is for the consumers of another topic. When too many wait for those already, it comes to the group's retry
     * topic once more, a while later; or it becomes a dead letter if they have no consumers.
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
     * Its consumer wants it to be retried after a while; when that is long, it waits on the disk, unless it holds up others of its key or
     * would lose its priority.
     */
    void retryLater(Lease lease, long delayMs) {
        boolean isToStay = chains != null || keepsPriority() || lease.isRestored();
        if (delayMs >= FailedMessages.FAR_MS && !isToStay) {
            topic.failed(lease);
        }
        touch();
    }

    /** In the retry topic a message would wait behind others of lower priority; but too many must not keep new ones away. */
    private boolean keepsPriority() {
        return topic.isPrioritized() && open.size() <= OPEN_MAX / 2;
    }

    /** Its consumer gives it up: it becomes a dead letter. */
    void bury(Lease lease, String failure) {
        lease.failedBy(failure);
        exhaust(lease);
        touch();
    }

    /** It did not arrive and becomes a dead letter. */
    void giveUp(Lease lease, long nowMs) {
        takeBack(lease, nowMs);
        exhaust(lease);
    }

    private void exhaust(Lease lease) {
        lease.moveTo(Lease.State.EXHAUSTED, topic.deadlines());
        topic.failed(lease);
    }

    /** It can be handed out, once it is the first of its ordering key. */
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
     * Ends what nobody would: messages that are gone with their part of the log, and those that are for the consumers of a topic
     * that is gone; these become dead letters.
     *
     * @param isTopic whether there is a topic of that name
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

    // ---------------------------------------------------------------- order

    /** @return the open messages by ordering key; null while nobody has asked for them in order */
    @Nullable
    KeyChains chains() {
        return chains;
    }

    /** From now on what is handed out is in the order of its key. */
    KeyChains beginOrder(Routing routing) {
        KeyChains ordered = new KeyChains();
        chains = ordered;
        open.values().stream().sorted(Comparator.comparingLong(Lease::offset)).forEach(lease -> {
            int unused = routing.readKeys(queueNo, lease.offset(), 1);
            ordered.add(lease, routing.isKnown(0) ? routing.key(0) : 0);
        });
        return ordered;
    }

    // ---------------------------------------------------------------- the log

    /** Something of it has changed. */
    void touch() {
        if (!changed) {
            changed = true;
            topic.changed(this);
        }
    }

    /** @return what the record of that takes at most */
    long noteBytes() {
        return notes.recordBytes(open.size());
    }

    /** @return what is to be recorded of what has changed */
    LeasesChanged note(long nowMs) {
        changed = false;
        return notes.note(open.values(), nowMs);
    }

    /** @return a record of these leases and of all that were closed, which leaves the rest to the next {@link #note} */
    LeasesChanged noteOnly(List<Lease> leases, long notedNextOffset) {
        return notes.noteOnly(leases, notedNextOffset);
    }

    /** Nothing more is handed out. */
    void end() {
        notes.end();
        if (wantsOneMoreNote()) {
            touch();
        }
    }

    /** @return whether a crash would hide what nobody was given, or would cut a lease short */
    boolean wantsOneMoreNote() {
        return notes.markOffset() > nextOffset || notes.hasProvisional();
    }

    /** @return whether nothing would be lost if it were forgotten: it can be made of the committed offset */
    boolean isIdle() {
        return !changed && open.isEmpty() && notes.markOffset() <= nextOffset;
    }

    /** All leases end; nobody is told. */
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
