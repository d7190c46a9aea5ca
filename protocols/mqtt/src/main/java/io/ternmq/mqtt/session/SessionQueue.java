package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.StateStore;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A persistent session's queue and the client's progress in it. A message's packet id is derived from its offset, so a
 * resend after a restart has the same id and the client can detect the duplicate.
 *
 * <p>A QoS 2 receipt (PUBREC) is persisted before PUBREL is sent. Other acknowledgements are persisted asynchronously,
 * so a crash may cause redeliveries, as QoS 1 allows.
 */
final class SessionQueue implements Callback<StateStore.QueuePage> {
    /** Packet ids up to this value are for queued messages, higher ones for in-memory messages. */
    static final int PACKET_IDS = 32_767;

    private static final int READ_COUNT_MAX = 128;

    private static final int AHEAD_COUNT_MAX = 512;
    private static final int READ_COUNT_WHILE_TIGHT = 4;

    /** The out-of-order acknowledgements that a session may track while the memory budget is exhausted. */
    private static final int TRACKED_MAX_WHILE_FULL = 32;

    /** Fewer acknowledged entries are not worth a record that deletes them. */
    private static final int RELEASED_COUNT_MIN = 32;

    static final long RETRY_MS = 500;

    private final SessionContext context;
    private final String clientId;
    private final String topic;

    /**
     * Added to offsets when packet ids are derived, so that messages keep their packet ids when a parked session is
     * resumed with a new queue.
     */
    private final int firstOffset;

    /**
     * Null while the client is offline, as is {@link #readAhead}. This saves memory, because there may be very many
     * offline sessions.
     */
    private @Nullable Outbox outbox;

    private @Nullable Queue<MqttDelivery> readAhead;

    private InFlightState flight;
    /** The offset up to which references have been read into {@link #readAhead}. */
    private long readTo;

    private long readingFrom;
    private long end;
    private long sentTo;
    private long aheadBytes;

    private boolean isSending;
    private boolean isReading;
    private boolean isDirty;
    private boolean isStoring;
    private boolean isEnded;
    private boolean isFrozen;
    private boolean releasesAcknowledged;
    private long expiresMs;
    private long droppedCount;

    /** No unacknowledged message was queued before this time. */
    private long waitingSinceMs;

    /** Whether {@link #waitingSinceMs} comes from before the queue was loaded, and so may be far too early. */
    private boolean isWaitEstimated;

    /** The messages from this offset on were queued after {@link #markMs}. */
    private long markOffset;

    private long markMs;

    /** The offsets of QoS 2 messages whose PUBREC has arrived but is not persisted yet. */
    private Set<Long> unpersistedReceipts = Set.of();

    /**
     * Creates the queue.
     *
     * @param topic the topic that stores the queue
     * @param flight the client's progress
     * @param end the offset that the next message will get
     */
    SessionQueue(SessionContext context, String clientId, String topic, InFlightState flight, long end) {
        this.context = context;
        this.clientId = clientId;
        this.topic = topic;
        this.firstOffset = topic.indexOf('-') < 0 ? 0 : Integer.parseInt(topic.substring(topic.indexOf('-') + 1));
        this.flight = flight;
        this.readTo = flight.low();
        this.end = end;
        this.sentTo = Math.min(flight.sentTo(), end);
        this.isDirty = flight.sentTo() == InFlightState.ANY;
        this.waitingSinceMs = context.pubSub().nowMs();
        this.markMs = waitingSinceMs;
        this.markOffset = end;
    }

    /** Returns how many messages the client has yet to acknowledge, not counting those that will be dropped. */
    long unacknowledgedCount() {
        return Math.min(
                context.limits().messagesMax(),
                end - flight.low() - flight.done().size());
    }

    /**
     * Loads what else is stored about an existing session.
     *
     * @param storedSinceMs no unacknowledged message is older; 0 if that is not known
     */
    void restore(long storedSinceMs) {
        droppedCount = context.store().droppedCount(clientId);
        waitingSinceMs = Math.max(storedSinceMs, QueueRetention.restoredSinceMs(context.pubSub()));
        isWaitEstimated = true;
    }

    long droppedCount() {
        return droppedCount;
    }

    void reportDropped(long count, DroppedMessages.Cause cause) {
        long lost = context.dropped().report(clientId, count, cause);
        droppedCount += lost;
        isDirty |= lost > 0;
    }

    /** Reports the messages that an ending session leaves behind. The client has those for which it has sent a PUBREC. */
    void dropAll(DroppedMessages.Cause cause) {
        trim();
        reportDropped(backlog() - flight.size(), cause);
    }

    /** Drops the messages before the offset. Those that have been read may still be sent, and do not count. */
    private void dropTo(long offset, DroppedMessages.Cause cause) {
        long from = Math.max(readTo, flight.low());
        if (offset > from) {
            reportDropped(
                    offset
                            - from
                            - flight.done().stream()
                                    .filter(done -> done >= from && done < offset)
                                    .count(),
                    cause);
        }
        flight = flight.skipTo(offset);
    }

    /** Drops what an offline client has lost to the queue's limit or to retention, so that the loss shows before it returns. */
    void trim() {
        if (outbox != null || isFrozen || backlog() == 0) {
            return;
        }
        try {
            dropTo(context.pubSub().state().beginOffset(topic), DroppedMessages.Cause.DELETED);
        } catch (RejectedException unavailable) {
            return; // reading the queue finds the loss too
        }
        dropTo(end - context.limits().messagesMax(), DroppedMessages.Cause.OVERFLOW);
        readTo = flight.low();
    }

    /** Returns a time before which no unacknowledged message was queued. Frequent calls make it more accurate. */
    long waitingSinceMs(long nowMs) {
        if (flight.low() >= markOffset) {
            waitingSinceMs = backlog() <= 0 ? nowMs : markMs;
            markOffset = end;
            markMs = nowMs;
            isWaitEstimated = false;
        }
        return waitingSinceMs;
    }

    boolean isWaitEstimated() {
        return isWaitEstimated;
    }

    /** Call with each queued message. It may be much older than its entry, after an outage or a long transaction. */
    void holdFrom(long storedMs) {
        long coveredMs = storedMs + QueueRetention.MARGIN_MS / 2;
        markMs = Math.min(markMs, coveredMs);
        if (coveredMs < waitingSinceMs) {
            waitingSinceMs = coveredMs;
            isWaitEstimated = false;
            isDirty = true;
        }
    }

    /** Has the acknowledged entries deleted, which retention keeps as long as any session's oldest message. */
    void releaseAcknowledged() {
        if (flight.low() >= RELEASED_COUNT_MIN && flight.low() - beginOffset() >= RELEASED_COUNT_MIN) {
            releasesAcknowledged = true;
            isDirty = true;
        }
    }

    private long beginOffset() {
        try {
            return context.pubSub().state().beginOffset(topic);
        } catch (RejectedException unavailable) {
            return flight.low();
        }
    }

    String topic() {
        return topic;
    }

    int packetId(long offset) {
        return (int) ((firstOffset + offset) % PACKET_IDS) + 1;
    }

    /**
     * Returns the name for a queue that continues this one from the given offset. The name carries that offset, so that
     * the messages keep their packet ids.
     */
    String successor(String newTopic, long offset) {
        return newTopic + "-" + (packetId(offset) - 1);
    }

    long endOffset() {
        return end;
    }

    /** Returns the number of entries from the first unacknowledged one to the end. */
    long backlog() {
        return end - flight.low();
    }

    boolean isIdle() {
        return !isStoring && !isReading && unpersistedReceipts.isEmpty();
    }

    /** Skips the entries before the offset, which retention has deleted, and returns the client's progress. */
    InFlightState progressFrom(long offset) {
        dropTo(offset, DroppedMessages.Cause.DELETED);
        readTo = flight.low();
        return flight.sentTo(Math.max(sentTo, flight.low()));
    }

    /**
     * Suspends or resumes persisting the client's progress. Moving a session to disk deletes its key-value entries, and
     * persisting meanwhile would recreate them.
     */
    void setFrozen(boolean newIsFrozen) {
        isFrozen = newIsFrozen;
    }

    void expireAt(long newExpiresMs) {
        expiresMs = newExpiresMs;
    }

    /**
     * Records in the batch that the client is connecting. Individual sends are not persisted, so after a crash every
     * queued message counts as possibly sent.
     */
    void connecting(AtomicBatch batch) {
        isSending = true;
        context.store().putFlight(batch, clientId, stateToPersist(), waitingSinceMs, expiresMs);
    }

    private InFlightState stateToPersist() {
        return flight.sentTo(isSending ? InFlightState.ANY : sentTo);
    }

    /** Attaches a new connection, which gets all unacknowledged messages again. */
    void connected(Outbox newOutbox) {
        disconnected();
        outbox = newOutbox;
        isSending = true;
        // Persist the state again. CONNECT has persisted it, but closing the previous connection may have overwritten
        // it since.
        isDirty = true;
    }

    /** Drops all read-ahead state, so that an offline client holds no memory. */
    void disconnected() {
        isDirty |= isSending;
        outbox = null;
        isSending = false;
        readAhead = null;
        aheadBytes = 0;
        readTo = flight.low();
    }

    /** Called once a message reference has been appended to the queue. */
    void stored(MqttDelivery delivery) {
        end = delivery.offset() + 1;
        if (outbox != null && !isReading && readTo == delivery.offset() && ahead().size() < aheadCountMax()) {
            add(delivery);
        }
    }

    private int aheadCountMax() {
        return context.memory().isTight() ? READ_COUNT_WHILE_TIGHT : AHEAD_COUNT_MAX;
    }

    /** Returns the next message to send, or null if there is none or it has not been read yet. */
    @Nullable
    MqttDelivery next() {
        MqttDelivery next = readAhead == null ? null : readAhead.peek();
        while (next != null && flight.isDone(next.offset())) {
            next = removeFirst();
        }
        if (next == null) {
            read();
            return null;
        }
        boolean isIdFree = next.offset() - flight.low() < PACKET_IDS;
        boolean mayGrow = flight.size() < TRACKED_MAX_WHILE_FULL
                || next.offset() < sentTo
                || context.account().hasCapacity(MemoryUse.METADATA, MqttDelivery.HEAP_BYTES);
        if (isIdFree && mayGrow) {
            return next;
        }
        context.account().limits().hit(LimitKind.MQTT_IN_FLIGHT, "");
        return null;
    }

    /** Removes the first delivery and returns the new first one, or null. */
    private @Nullable MqttDelivery removeFirst() {
        Queue<MqttDelivery> queue = Objects.requireNonNull(readAhead);
        aheadBytes -= queue.remove().heapBytes();
        readAhead = queue.isEmpty() ? null : queue;
        return queue.peek();
    }

    /** Removes the next delivery for sending. Returns whether it may be a duplicate. */
    boolean dequeue(MqttDelivery next) {
        removeFirst();
        boolean isDuplicate = next.offset() < sentTo;
        if (!isDuplicate) {
            sentTo = next.offset() + 1;
        }
        return isDuplicate;
    }

    Collection<MqttDelivery> ahead() {
        return readAhead == null ? List.of() : readAhead;
    }

    long aheadBytes() {
        return aheadBytes;
    }

    /** Returns the estimated heap use beyond that of an idle session. */
    long inFlightStateBytes() {
        return flight.heapBytes();
    }

    /** Skips a deleted message, unless the client has received it and still needs its PUBREL. */
    void onDeleted(long location) {
        for (MqttDelivery delivery : ahead()) {
            if (delivery.location() == location
                    && !flight.isReceived(delivery.offset())
                    && !flight.isDone(delivery.offset())) {
                reportDropped(1, DroppedMessages.Cause.DELETED);
                done(delivery.offset());
            }
        }
    }

    boolean isReceived(long offset) {
        return flight.isReceived(offset);
    }

    /** Records a PUBREC, so the message is not resent. Notifies the outbox once that is persisted. */
    void received(long offset) {
        if (unpersistedReceipts.contains(offset)) {
            return;
        }
        if (flight.isReceived(offset)) {
            receiptStored(offset);
            return;
        }
        flight = flight.received(offset);
        unpersistedReceipts = unpersistedReceipts.isEmpty() ? new LinkedHashSet<>() : unpersistedReceipts;
        unpersistedReceipts.add(offset);
        isDirty = true;
        persist();
    }

    private void receiptStored(long offset) {
        if (outbox != null) {
            outbox.receiptStored(offset);
        }
    }

    private void pump() {
        if (outbox != null) {
            outbox.pump();
        }
    }

    void done(long offset) {
        flight = flight.done(offset);
        isDirty = true;
    }

    /** Persists the client's progress if it has changed. */
    void persist() {
        if (!isDirty || isStoring || isEnded || isFrozen) {
            return;
        }
        isDirty = false;
        isStoring = true;
        List<Long> receipts = List.copyOf(unpersistedReceipts);
        PubSub pubSub = context.pubSub();
        AtomicBatch batch = pubSub.state().newBatch();
        context.store().putFlight(batch, clientId, stateToPersist(), waitingSinceMs(pubSub.nowMs()), expiresMs);
        context.store().putDroppedCount(batch, clientId, droppedCount);
        if (releasesAcknowledged) {
            releasesAcknowledged = false;
            batch.trimQueue(topic, pubSub.topics().id(topic), flight.low());
        }
        pubSub.state().store(batch, new Callback<>() {
            @Override
            public void onSuccess(AtomicBatch stored) {
                isStoring = false;
                for (long offset : receipts) {
                    unpersistedReceipts.remove(offset);
                    receiptStored(offset);
                }
                unpersistedReceipts = unpersistedReceipts.isEmpty() ? Set.of() : unpersistedReceipts;
                persist();
            }

            @Override
            public void onRejected(RejectedException rejection) {
                tryAgain();
            }

            @Override
            public void onUnknown(String detail) {
                tryAgain();
            }

            private void tryAgain() {

                isDirty = true;
                pubSub.later(RETRY_MS, () -> {
                    isStoring = false;
                    persist();
                });
            }
        });
    }

    void end() {
        isEnded = true;
    }

    private void read() {
        long countMax = context.limits().messagesMax();
        if (end - readTo > countMax) {
            dropTo(end - countMax, DroppedMessages.Cause.OVERFLOW);
            isDirty = true;
            readTo = end - countMax;
        }
        if (isReading || isEnded || readTo >= end) {
            return;
        }
        isReading = true;
        readingFrom = readTo;
        context.pubSub().state().read(topic, readTo, Math.min(READ_COUNT_MAX, aheadCountMax()), this);
    }

    @Override
    public void onSuccess(StateStore.QueuePage read) {
        isReading = false;
        // The result is ignored if the client disconnected or reconnected during the read.
        if (outbox != null && readingFrom == readTo) {
            read.entries().forEach((offset, entry) -> add(MqttDelivery.decode(entry, offset)));
            if (read.isTruncated()) {
                dropTo(read.nextOffset(), DroppedMessages.Cause.DELETED);
            }
            skipTo(read.nextOffset());
        }
        pump();
    }

    private void add(MqttDelivery found) {
        skipTo(found.offset());
        readAhead = readAhead == null ? new ArrayDeque<>() : readAhead;
        readAhead.add(found);
        aheadBytes += found.heapBytes();
        readTo = found.offset() + 1;
    }

    /** Marks unreadable offsets as acknowledged, so that they do not block progress. */
    private void skipTo(long nextOffset) {
        for (; readTo < nextOffset; readTo++) {
            reportDropped(flight.isDone(readTo) ? 0 : 1, DroppedMessages.Cause.UNREADABLE);
            done(readTo);
        }
    }

    @Override
    public void onRejected(RejectedException rejection) {
        context.pubSub().later(RETRY_MS, () -> {
            isReading = false;
            pump();
        });
    }

    @Override
    public void onUnknown(String detail) {
        onRejected(RejectedException.busy());
    }
}
