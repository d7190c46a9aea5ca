package io.ternmq.shard.lease;

import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.window.DeliveryKeys;
import io.ternmq.protocol.window.DeliveryWindow;
import io.ternmq.protocol.window.ParkedKeys;
import io.ternmq.protocol.window.WindowEntry;
import io.ternmq.shard.claim.AcknowledgedOffsets;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.InFlightMessage;
import io.ternmq.shard.record.LeasesChanged;
import io.ternmq.shard.record.ParkedLeaseState;
import io.ternmq.shard.record.QueueLeaseState;
import io.ternmq.shard.retry.SendBackCopier;
import io.ternmq.shard.state.LeasedQueue;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One group's leases in one queue: the in-flight messages and their state transitions. {@link QueueSelection} chooses
 * which of them a consumer gets. Shard thread only.
 */
final class QueueLeases implements LeasedQueue {
    /** The in-flight limit per queue; delivery of new messages pauses when it is reached. */
    static final int IN_FLIGHT_MAX = 8_192;

    private static final int FAILURES_MAX = 16;

    /**
     * Longer than a long poll, so that the rules of a group with both kinds of consumers do not change with each
     * request.
     */
    private static final long ORDER_ALL_MS = 30_000;

    private final TopicLeases topic;
    private final int queueId;
    private final int queueNo;
    private final InFlightLeases open = new InFlightLeases();
    private final DeliveryWindow<MessageLease> window =
            new DeliveryWindow<>(this::freeCount, this::nextOffset, this::keysMax);
    private final ParkedKeys parked = window.parked();
    private final AudienceRules audiences;
    private final QueueSelection selection;
    private final LeaseJournal journal;

    /** The latest reported failures by offset, oldest first, to show with the blocked keys. */
    private final Map<Long, String> failures = new LinkedHashMap<>();

    private long floorOffset;
    private long nextOffset;

    /** All leases restored at startup are below this offset, which may be greater than {@code nextOffset}. */
    private long restoredEndOffset;

    /** The next offset when the floor was last committed, and how many messages before it were unacknowledged. */
    private long committedNextOffset;

    private long committedUnacknowledged;
    private long lastRequestMs;
    private long lastDeliveryMs;
    private long lastOrderAllMs;
    private int countedKeyCount;
    private boolean changed;

    /** @param floorOffset the committed offset */
    QueueLeases(TopicLeases topic, int queueId, int queueNo, long floorOffset) {
        this.topic = topic;
        this.queueId = queueId;
        this.queueNo = queueNo;
        this.floorOffset = floorOffset;
        this.nextOffset = floorOffset;
        this.audiences = new AudienceRules(topic, window);
        this.selection = new QueueSelection(this, audiences, new QueueParking(this));
        this.journal = new LeaseJournal(this, floorOffset);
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

    /** Records a request by a consumer without a canary lane. */
    void onRequest(long nowMs) {
        lastRequestMs = nowMs;
    }

    /** Returns the time of the last request by a consumer without a canary lane. */
    long lastRequestMs() {
        return lastRequestMs;
    }

    boolean isBeingProcessed(long nowMs) {
        return open.all().stream().anyMatch(messageLease -> messageLease.isBeingProcessed(nowMs));
    }

    /** Returns whether any message was delivered since the given time, or any message is in the delayed state. */
    boolean isActiveSince(long sinceMs) {
        return lastDeliveryMs > sinceMs
                || open.singles().stream().anyMatch(messageLease -> messageLease.state() == MessageLease.State.DELAYED);
    }

    @Override
    public int deliveredCount() {
        return open.rangedCount()
                + (int) open.singles().stream()
                        .filter(lease -> lease.attempts() > 0 || lease.state() == MessageLease.State.HELD)
                        .count();
    }

    @Override
    public long acknowledgedFrom(long offset) {
        return Math.max(0, committedNextOffset - offset - committedUnacknowledged);
    }

    private void countUnacknowledged() {
        committedNextOffset = nextOffset;
        committedUnacknowledged = open.size() + parked.messageCount();
    }

    int openCount() {
        return open.size();
    }

    /** Returns the in-flight messages, unordered. */
    Stream<MessageLease> open() {
        return open.all().stream();
    }

    /** Returns the acknowledged offsets, including messages about to be dead-lettered. */
    @Override
    public AcknowledgedOffsets acknowledged() {
        long firstParked = parked.firstOffset();
        long[] unacknowledged = open.all().stream()
                .filter(messageLease -> messageLease.offset() < firstParked)
                .filter(messageLease -> messageLease.state() != MessageLease.State.EXHAUSTED)
                .mapToLong(MessageLease::offset)
                .sorted()
                .toArray();
        return new AcknowledgedOffsets(trackedEndOffset(), unacknowledged);
    }

    /** Treats all messages before the offset as acknowledged, including those in flight. */
    @Override
    public void advanceTo(long offset) {
        dropParkedBefore(offset);
        open.all().stream()
                .filter(messageLease -> messageLease.offset() < offset)
                .toList()
                .forEach(this::close);
        if (offset > nextOffset) {
            skipTo(offset);
        }
    }

    /** Returns the committed offset: everything before it is acknowledged. */
    long floorOffset() {
        return floorOffset;
    }

    /** Returns the offset before which every message is acknowledged or in flight. */
    long trackedEndOffset() {
        return Math.min(nextOffset, parked.firstOffset());
    }

    /** Returns the offset before which every message is acknowledged, in flight or parked. */
    long nextOffset() {
        return nextOffset;
    }

    long lastPopTimeMs() {
        return open.all().stream().mapToLong(MessageLease::popTimeMs).max().orElse(0);
    }

    @Nullable
    MessageLease lease(long offset) {
        return open.get(offset);
    }

    // ---------------------------------------------------------------- restarts

    /**
     * Restores the persisted state. Messages that consumers may still be processing stay invisible until their leases
     * expire.
     */
    void restore(QueueLeaseState persisted, long lastOffset, long nowMs) {
        ParkedLeaseState decoded = ParkedLeaseState.of(persisted);
        journal.restore(persisted, decoded);
        nextOffset = Math.max(nextOffset, Math.min(decoded.nextOffset(), lastOffset));
        window.restore(decoded.header(), decoded.parked(), floorOffset, nextOffset);
        countKeys();
        decoded.open().forEach(message -> reopen(message, true, nowMs));
        long reachedEnd = Math.max(topic.index().endOffset(queueNo), Math.min(restoredEndOffset, lastOffset));
        long deliveredEnd = Math.min(persisted.markOffset(), reachedEnd);
        // The window does not know yet which of the failed messages are stuck.
        long openMax = IN_FLIGHT_MAX
                + decoded.open().stream().filter(each -> each.attempts() > 0).count();
        while (nextOffset < deliveredEnd
                && open.size() < openMax
                && topic.inFlight().hasCapacity(topic)) {
            if (open.get(nextOffset) == null) {
                reopen(new InFlightMessage(nextOffset, 0, 0), false, nowMs); // may never have been delivered
            }
            nextOffset++;
        }
        forgetBeyondNextOffset();
        countUnacknowledged();
        advanceFloor();
        markDirty();
    }

    /**
     * Without room for the messages before them, restored leases would be delivered ahead of those. Their messages are
     * read again in turn.
     */
    private void forgetBeyondNextOffset() {
        for (MessageLease lease : open.all()) {
            if (lease.offset() >= nextOffset) {
                var _ = closeOne(lease);
            }
        }
    }

    private void reopen(InFlightMessage message, boolean isPersisted, long nowMs) {
        if (message.offset() >= floorOffset) {
            MessageLease messageLease = new MessageLease(this, message.offset());
            long heldUntilMs = message.heldUntilMs() == 0 ? nowMs + journal.invisibleMs() : message.heldUntilMs();
            messageLease.restore(
                    message, isPersisted, message.isHeld() ? heldUntilMs : message.visibleMs(), topic.deadlines());
            put(messageLease);
            restoredEndOffset = Math.max(restoredEndOffset, message.offset() + 1);
        } else if (isPersisted) {
            journal.closed(message.offset());
        }
    }

    /** Expires the leases held since before the restart, whose consumers are gone. */
    void releaseHeld() {
        open.singles().stream()
                .filter(MessageLease::isHeldSinceRestart)
                .toList()
                .forEach(messageLease -> {
                    messageLease.resetRetryMax();
                    expired(messageLease);
                });
    }

    // ---------------------------------------------------------------- new messages

    boolean hasCapacity() {
        if (ownCapacity() <= 0) {
            topic.inFlight().onPartitionFull();
            return false;
        }
        return topic.inFlight().hasCapacity(topic);
    }

    /** Returns how many more messages may be in flight, provided that the queue {@link #hasCapacity}. */
    int capacity() {
        return (int) Math.min(ownCapacity(), topic.inFlight().capacity(topic));
    }

    private int ownCapacity() {
        return IN_FLIGHT_MAX + Math.min(window.stuckCount(), topic.inFlight().stuckMax()) - open.size();
    }

    private int keysMax() {
        countKeys();
        return topic.inFlight().keysMax(countedKeyCount);
    }

    private void countKeys() {
        topic.inFlight().addKeys(window.storedKeyCount() - countedKeyCount);
        countedKeyCount = window.storedKeyCount();
    }

    /** Returns the room that the window divides among its keys. */
    private int freeCount() {
        return window.isFair() ? (int) Math.min(capacity(), topic.inFlight().readAheadCapacity(topic)) : capacity();
    }

    /** Starts tracking a new message; skipped offsets before it count as acknowledged. */
    MessageLease open(long offset) {
        MessageLease messageLease = new MessageLease(this, offset);
        put(messageLease);
        topic.onProgress(queueId, nextOffset);
        nextOffset = offset + 1;
        return messageLease;
    }

    /** Like {@link #open(long)}, for consecutive messages that join a range. */
    void open(LeaseRange range, long firstOffset, int count) {
        open.add(range, firstOffset, count);
        topic.inFlight().opened(topic, count);
        nextOffset = firstOffset + count;
    }

    boolean allowsRanges() {
        return !window.isOrdered() && nextOffset >= restoredEndOffset;
    }

    List<MessageLease> split(LeaseRange range) {
        return open.split(range);
    }

    private void put(MessageLease messageLease) {
        if (open.put(messageLease)) {
            topic.inFlight().opened(topic, 1);
        }
    }

    /** Treats all messages from the next offset up to the given one as acknowledged. */
    void skipTo(long offset) {
        topic.onProgress(queueId, nextOffset);
        nextOffset = offset;
        if (open.size() == 0 && parked.isEmpty()) {
            floorOffset = offset;
        }
        markDirty();
    }

    /**
     * Registers a delivery.
     *
     * @param leases the delivered leases that are not in a range; they are already in the held state
     * @param count the number of delivered messages, with those in ranges
     * @return the state to persist before responding, or null
     */
    @Nullable
    QueueLeaseState onDelivered(List<MessageLease> leases, int count, long popTimeMs, long leaseMs) {
        markDirty();
        lastDeliveryMs = popTimeMs;
        return journal.onDelivered(leases, count, popTimeMs, leaseMs);
    }

    // ---------------------------------------------------------------- state transitions

    /**
     * Acknowledges a message. In ordered mode, it is closed only after all earlier messages of its key. A retry does not
     * wait, because those may be of another topic, whose delivery would repeat it.
     */
    void acknowledge(MessageLease messageLease) {
        if (messageLease.isFirstOfKey() || Names.isRetryTopic(topic.name())) {
            close(messageLease);
        } else {
            messageLease.moveTo(MessageLease.State.ACKNOWLEDGED, topic.deadlines());
            markDirty();
        }
    }

    /**
     * Acknowledges those messages of the handle that are in a {@link LeaseRange}. Returns whether that covered all
     * messages of the handle.
     */
    boolean acknowledgeRanged(LeaseHandle handle) {
        int count = open.removeRanged(handle.offsets(), handle.popTimeMs());
        if (count > 0) {
            onClosed(count);
            advanceFloor();
        }
        return count == handle.offsets().length;
    }

    private void onClosed(int count) {
        topic.inFlight().closed(topic, count);
        if (open.size() + count >= IN_FLIGHT_MAX) {
            topic.signal(); // the queue may be below its in-flight limit again
        }
        markDirty();
    }

    /** Closes a lease and unblocks later messages with the same ordering key. */
    void close(MessageLease messageLease) {
        MessageLease next = closeOne(messageLease);
        while (next != null && next.state() == MessageLease.State.ACKNOWLEDGED) {
            next = closeOne(next);
        }
        if (next != null && next.isVisible()) {
            makeReady(next);
        } else if (next == null
                && (window.readsHeaders() ? !parked.isEmpty() : parked.count(messageLease.orderingKey()) > 0)) {
            topic.signal();
        }
    }

    /**
     * Closes one lease. If it was the first lease of its ordering key, returns the next lease of that key; otherwise
     * null.
     */
    private @Nullable MessageLease closeOne(MessageLease messageLease) {
        messageLease.moveTo(MessageLease.State.CLOSED, topic.deadlines());
        if (open.remove(messageLease)) {
            onClosed(1);
        }
        if (messageLease.isPersisted()) {
            journal.closed(messageLease.offset());
        }
        audiences.assign(messageLease, Audience.UNREAD);
        topic.onProgress(queueId, messageLease.offset());
        if (messageLease.offset() == floorOffset) {
            advanceFloor();
        }
        markDirty();
        return window.remove(messageLease);
    }

    void expired(MessageLease messageLease) {
        messageLease.onDue();
        if (messageLease.isExhausted(topic.retryMax())) {
            exhaustUnsettled(messageLease);
        } else {
            makeReady(messageLease);
        }
        markDirty();
    }

    /** Reverts a delivery that never reached the consumer, without counting an attempt. */
    void revertDelivery(MessageLease messageLease, long visibleMs) {
        messageLease.revertDelivery(visibleMs, topic.deadlines());
        markDirty();
    }

    /** Reverts a delivery without counting an attempt, and makes the message available immediately. */
    void revertAndRelease(MessageLease messageLease) {
        messageLease.decrementAttempts();
        makeReady(messageLease);
        markDirty();
    }

    /** Like {@link #revertAndRelease}, and does not count the delivery against its fair key's rate either. */
    void revertAndRefund(MessageLease messageLease) {
        if (messageLease.state() == MessageLease.State.HELD) {
            window.refund(messageLease);
            revertAndRelease(messageLease);
        }
    }

    /** Releases a message selected for a request that then failed. */
    void release(MessageLease messageLease) {
        if (messageLease.state() == MessageLease.State.HELD) {
            revertAndRelease(messageLease);
        } else {
            makeReady(messageLease);
        }
    }

    /**
     * Reserves a message for the consumers of another topic. If too many messages are already reserved, the message is
     * requeued to the retry topic with a delay instead. If too many are reserved and the other topic also has no
     * consumers, the message is dead-lettered.
     */
    void reserveForTopic(MessageLease messageLease, String toTopic, long nowMs) {
        if (!audiences.isReservedFull()) {
            audiences.assign(messageLease, messageLease.audience().ofTopic(toTopic));
            revertDelivery(messageLease, nowMs);
        } else if (topic.hasConsumersOf(toTopic, nowMs)) {
            revertDelivery(messageLease, nowMs + FailedMessages.LONG_DELAY_MS);
            topic.failed(messageLease);
        } else {
            deadLetterUndelivered(messageLease, nowMs);
        }
    }

    void decline(MessageLease messageLease, Declined filter) {
        if (messageLease.state() == MessageLease.State.HELD) {
            audiences.assign(messageLease, messageLease.audience().without(filter));
            revertAndRelease(messageLease);
        }
    }

    /**
     * Schedules a retry. With a long delay the message waits on disk, unless that would break its ordering or lose its
     * priority. It also does if retries crowd a fair group's window.
     */
    void retryLater(MessageLease messageLease, long delayMs) {
        messageLease.onNacked();
        boolean staysInQueue = messageLease.isChained() || keepsPriority() || messageLease.isRestored();
        if ((delayMs >= FailedMessages.LONG_DELAY_MS && !staysInQueue)
                || (window.isCrowdedByRetries() && !messageLease.isRestored())) {
            topic.failed(messageLease);
        } else if (open.size() >= IN_FLIGHT_MAX) {
            topic.signal(); // a stuck message takes no room
        }
        markDirty();
    }

    /**
     * Returns whether a message waiting for a retry stays in this queue to keep its priority. In the retry topic it
     * would queue behind messages of lower priority. Messages stay only while at most half of the in-flight limit is
     * used, so that they do not block new messages.
     */
    private boolean keepsPriority() {
        return topic.isPrioritized() && open.size() <= IN_FLIGHT_MAX / 2;
    }

    void deadLetter(MessageLease messageLease, String failure) {
        messageLease.setFailure(failure);
        exhaust(messageLease);
        markDirty();
    }

    /** Dead-letters a message without counting this delivery as an attempt. */
    void deadLetterUndelivered(MessageLease messageLease, long nowMs) {
        revertDelivery(messageLease, nowMs);
        exhaustUnsettled(messageLease);
    }

    private void exhaustUnsettled(MessageLease messageLease) {
        if (messageLease.hasExpired() && messageLease.failure().isEmpty()) {
            messageLease.setFailure(LeaseExpiry.FAILURE);
        }
        exhaust(messageLease);
    }

    private void exhaust(MessageLease messageLease) {
        messageLease.moveTo(MessageLease.State.EXHAUSTED, topic.deadlines());
        topic.failed(messageLease);
    }

    /** Makes a message available. */
    void makeReady(MessageLease messageLease) {
        messageLease.moveTo(MessageLease.State.READY, topic.deadlines());
        if (messageLease.isFirstOfKey()) {
            topic.signal();
        }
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
            dropParkedBefore(minOffset);
            open.all().stream()
                    .filter(messageLease -> messageLease.offset() < minOffset)
                    .toList()
                    .forEach(this::close);
        }
        Predicate<MessageLease> isOrphan = each ->
                each.audience().topic() != null && !isTopic.test(each.audience().topic());
        for (MessageLease orphan = window.next(isOrphan); orphan != null; orphan = window.next(isOrphan)) {
            exhaust(orphan);
        }
    }

    // ---------------------------------------------------------------- order

    DeliveryWindow<MessageLease> window() {
        return window;
    }

    /** Brings the window's rules up to date for a request. Only a message with a key turns on {@link Ordering#KEYS}. */
    void applyRulesFor(Ordering requested, RoutingReader reader, long nowMs) {
        lastOrderAllMs = requested == Ordering.ALL ? nowMs : lastOrderAllMs;
        boolean endsOrderAll = requested == Ordering.KEYS
                && window.ordering() == Ordering.ALL
                && (open.size() == 0 || nowMs - lastOrderAllMs > ORDER_ALL_MS);
        if (endsOrderAll) {
            setRules(Ordering.KEYS, reader);
        } else {
            // A fair group reads ahead even for a request that only asks whether there are messages.
            applyRules(requested == Ordering.ALL && topic.fairKeys() != null ? requested : Ordering.NONE, reader);
        }
    }

    /** Brings the window's rules up to date, with at least this ordering. */
    void applyRules(Ordering least, RoutingReader reader) {
        setRules(Ordering.stronger(least, window.ordering()), reader);
    }

    private void setRules(Ordering ordering, RoutingReader reader) {
        boolean replacesParked = window.awaitsRules();
        if (!window.setRules(ordering, topic.fairKeys())) {
            return;
        }
        if (replacesParked) {
            onParkedChanged(floorOffset);
        }
        topic.onProgress(queueId, floorOffset);
        List<MessageLease> all = open.all();
        all.sort(Comparator.comparingLong(MessageLease::offset));
        List<WindowEntry.Status> statuses =
                all.stream().map(MessageLease::status).toList();
        all.forEach(window::remove);
        long readFrom = 0;
        long readEnd = 0;
        for (int i = 0; i < all.size(); i++) {
            MessageLease lease = all.get(i);
            if (lease.offset() >= readEnd) {
                readFrom = lease.offset();
                readEnd = readFrom + reader.readKeys(this, readFrom, countConsecutive(all, i));
            }
            int index = (int) (lease.offset() - readFrom);
            DeliveryKeys keys = reader.isKnown(index) ? reader.key(index) : DeliveryKeys.of(0);
            // A restart restores a lease for every offset that may have been delivered, whatever its key.
            if (window.parkIfFollowing(keys, lease.offset())) {
                evict(lease);
            } else {
                window.add(lease, keys);
                window.update(lease, statuses.get(i));
            }
        }
        parked.all().forEach(key -> parked.put(key.within(0, nextOffset)));
        for (MessageLease lease : all) {
            if (lease.state() == MessageLease.State.ACKNOWLEDGED && lease.isFirstOfKey()) {
                close(lease); // it no longer waits for an earlier message
            }
        }
    }

    /** Returns how many of the sorted leases from the index on can be read at once. */
    private int countConsecutive(List<MessageLease> leases, int from) {
        long first = leases.get(from).offset();
        int count = 1;
        while (count < RoutingReader.COUNT_MAX
                && from + count < leases.size()
                && leases.get(from + count).offset() == first + count) {
            count++;
        }
        return count;
    }

    Stream<Leases.BlockingLease> blocking() {
        return window.firsts().stream()
                .filter(first -> first.attempts() > 0 || first.isHeldSinceRestart())
                .map(first -> new Leases.BlockingLease(
                        first.view(), queueNo, window.countBehind(first), failures.get(first.offset())))
                .filter(each -> each.waitingCount() > 0);
    }

    void noteFailure(MessageLease lease, String failure) {
        if (lease.isChained() && !failure.isBlank()) {
            failures.remove(lease.offset());
            failures.put(lease.offset(), SendBackCopier.Options.oneLine(failure));
            if (failures.size() > FAILURES_MAX) {
                failures.remove(failures.keySet().iterator().next());
            }
        }
    }

    ParkedKeys parked() {
        return parked;
    }

    /** Decides whether a new message may be in flight, and passes over it if it is parked. */
    DeliveryWindow.Admission offer(long offset, DeliveryKeys keys) {
        int keyCount = parked.keyCount();
        DeliveryWindow.Admission admission = window.offer(keys, offset);
        if (parked.keyCount() > keyCount) {
            journal.onParkedChanged();
        }
        if (admission == DeliveryWindow.Admission.PARKED) {
            skipTo(offset + 1);
        } else if (!hasCapacity()) {
            return DeliveryWindow.Admission.REFUSED;
        }
        return admission;
    }

    /** Drops the lease of a message that has been parked. */
    void evict(MessageLease messageLease) {
        messageLease.moveTo(MessageLease.State.CLOSED, topic.deadlines());
        if (open.remove(messageLease)) {
            onClosed(1);
        }
        journal.evicted(messageLease);
        audiences.assign(messageLease, Audience.UNREAD);
        window.remove(messageLease);
    }

    /** Starts tracking a message that was parked, unless an unordered consumer has leased it. */
    void unpark(long offset, DeliveryKeys key) {
        if (open.get(offset) == null) {
            MessageLease messageLease = new MessageLease(this, offset);
            put(messageLease);
            window.add(messageLease, key);
            makeReady(messageLease);
        }
    }

    void dropParkedBefore(long offset) {
        if (parked.dropBefore(offset)) {
            onParkedChanged(floorOffset);
        }
    }

    /** Called when messages from the offset on are no longer parked. */
    void onParkedChanged(long fromOffset) {
        countKeys();
        journal.onParkedChanged();
        topic.onProgress(queueId, fromOffset);
        advanceFloor();
        markDirty();
    }

    // ---------------------------------------------------------------- persistence

    void markDirty() {
        if (!changed) {
            changed = true;
            topic.changed(this);
        }
    }

    long recordBytes() {
        return journal.recordBytes(open.size());
    }

    /**
     * Returns the lease changes since the last record. Messages are recorded one by one, so this splits every range.
     */
    LeasesChanged toRecord(long nowMs) {
        changed = false;
        countUnacknowledged();
        return journal.toRecord(open.all(), nowMs);
    }

    /** Records the lease changes now if a restart could not otherwise tell that a delivery may have happened. */
    void recordParking(Decision decision) {
        if (journal.isParkingOutdated() && decision.hasSpace(recordBytes())) {
            decision.append(journal.toRecord(open.all(), decision.nowMs()));
        }
    }

    /**
     * Returns a record of the given leases and of all closed leases. Other changes are left for the next
     * {@link #toRecord}.
     */
    LeasesChanged toPartialRecord(List<MessageLease> leases, long persistedNextOffset) {
        return journal.toPartialRecord(leases, persistedNextOffset);
    }

    /** Marks a clean shutdown: nothing more will be delivered. */
    void end() {
        journal.end();
        if (needsAnotherRecord()) {
            markDirty();
        }
    }

    /**
     * Returns whether another record must be written. Without it, a crash would hide messages that were never
     * delivered, or would shorten a lease.
     */
    boolean needsAnotherRecord() {
        return journal.markOffset() > nextOffset || journal.hasProvisional();
    }

    /** Returns whether the state can be rebuilt from the committed offset alone. */
    boolean isIdle() {
        return !changed && open.size() == 0 && parked.isEmpty() && journal.markOffset() <= nextOffset;
    }

    /** Ends all leases without notifying consumers. */
    void clear() {
        Collection<MessageLease> all = open.all();
        all.forEach(messageLease -> messageLease.moveTo(MessageLease.State.CLOSED, topic.deadlines()));
        topic.inFlight().closed(topic, all.size());
        open.clear();
        all.forEach(window::remove);
        var _ = parked.dropBefore(ParkedKeys.NONE);
        countKeys();
        audiences.clear();
    }

    private void advanceFloor() {
        floorOffset = open.firstOffset(floorOffset, trackedEndOffset());
    }
}
