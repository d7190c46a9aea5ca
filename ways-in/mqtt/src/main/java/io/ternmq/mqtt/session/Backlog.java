package io.ternmq.mqtt.session;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.receive.Gathering;
import io.ternmq.broker.receive.Read;
import io.ternmq.broker.receive.ReadEnd;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.send.Bundle;
import io.ternmq.log.RecordSink;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.follow.Followers;
import io.ternmq.protocol.message.MessageRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a session that outlives its connection, and how far the client has come in it. A message's packet id follows from its place in the queue:
 * so after a restart it is sent again under the same one, and a client that has it already knows it by that.
 *
 * <p>What the client has received but not finished (QoS 2) is stored before it is told that it may forget the packet id. What it has done otherwise is
 * noted a moment later; after a crash it may get that much again, as QoS 1 allows.
 */
final class Backlog implements Gathering<RecordSink, ReadEnd> {
    /** Packet ids up to this one belong to queues, those above it to messages that are in memory only. */
    static final int PACKET_IDS = 32_767;

    private static final int READ_COUNT_MAX = 128;
    private static final int READ_BYTES_MAX = 64 * 1024;
    private static final int AHEAD_COUNT_MAX = 512;
    private static final int READ_COUNT_WHILE_TIGHT = 4;

    /** Offsets acknowledged out of order that a session may have while the memory budget is used up. */
    private static final int TRACKED_MAX_WHILE_FULL = 32;

    static final long TRY_AGAIN_MS = 500;

    private final SessionContext context;
    private final String clientId;
    private final String topic;

    /** Null while the client is offline, and so is {@link #ahead}: there may be very many such sessions. */
    private @Nullable Outbox outbox;

    private @Nullable Queue<Delivery> ahead;
    private List<Delivery> gathered = List.of();
    private Flight flight;
    /** Up to here notes are in {@link #ahead}, or were. */
    private long readTo;

    private long readingFrom;
    private long end;
    private long sentTo;
    private long aheadBytes;

    private boolean isSending;
    private boolean isReading;
    private boolean isChanged;
    private boolean isStoring;
    private boolean isOver;

    /** What the client has received, which is not stored yet. */
    private Set<Long> unstored = Set.of();

    /**
     * @param topic that is the queue
     * @param flight how far the client has come
     * @param end the offset that the next message will get
     */
    Backlog(SessionContext context, String clientId, String topic, Flight flight, long end) {
        this.context = context;
        this.clientId = clientId;
        this.topic = topic;
        this.flight = flight;
        this.readTo = flight.low();
        this.end = end;
        this.sentTo = Math.min(flight.sentTo(), end);
        this.isChanged = flight.sentTo() == Flight.ANY;
    }

    String topic() {
        return topic;
    }

    static int packetId(long offset) {
        return (int) (offset % PACKET_IDS) + 1;
    }

    /** The client connects. That is noted once, in place of each message that it is sent: after a crash it may have got any of them. */
    void connecting(Bundle bundle) {
        isSending = true;
        context.rows().putFlight(bundle, clientId, noted());
    }

    private Flight noted() {
        return flight.sentTo(isSending ? Flight.ANY : sentTo);
    }

    /** The client has connected: it gets again what it has not finished. */
    void connected(Outbox newOutbox) {
        disconnected();
        outbox = newOutbox;
        isSending = true;
        isChanged = true; // an earlier connection may have ended since this one was noted
    }

    /** Nothing is held in memory for a client that is away. */
    void disconnected() {
        isChanged |= isSending;
        outbox = null;
        isSending = false;
        ahead = null;
        aheadBytes = 0;
        readTo = flight.low();
    }

    /** A note was stored. */
    void stored(Delivery delivery) {
        end = delivery.offset() + 1;
        if (outbox != null && !isReading && readTo == delivery.offset() && ahead().size() < aheadCountMax()) {
            add(delivery);
        }
    }

    private int aheadCountMax() {
        return context.memory().isTight() ? READ_COUNT_WHILE_TIGHT : AHEAD_COUNT_MAX;
    }

    /** @return the next message to send; null when there is none, or none was read yet */
    @Nullable
    Delivery next() {
        Delivery next = ahead == null ? null : ahead.peek();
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
                || context.account().hasRoom(MemoryUse.METADATA, Delivery.HEAP_BYTES);
        return isIdFree && mayGrow ? next : null;
    }

    /** @return the delivery after it; null when there is none */
    private @Nullable Delivery removeFirst() {
        Queue<Delivery> queue = Objects.requireNonNull(ahead);
        aheadBytes -= queue.remove().heapBytes();
        ahead = queue.isEmpty() ? null : queue;
        return queue.peek();
    }

    /** The next one is taken. @return whether the client may have it already */
    boolean take(Delivery next) {
        Delivery unused = removeFirst();
        boolean isRepeated = next.offset() < sentTo;
        if (!isRepeated) {
            sentTo = next.offset() + 1;
        }
        return isRepeated;
    }

    Collection<Delivery> ahead() {
        return ahead == null ? List.of() : ahead;
    }

    long aheadBytes() {
        return aheadBytes;
    }

    /** @return the heap estimate of what it tracks beyond an idle session */
    long flightBytes() {
        return flight.heapBytes();
    }

    /** The message at that place no longer exists. One that the client has received still needs its PUBREL. */
    void gone(long place) {
        for (Delivery delivery : ahead()) {
            if (delivery.place() == place && !flight.isReceived(delivery.offset())) {
                done(delivery.offset());
            }
        }
    }

    boolean isReceived(long offset) {
        return flight.isReceived(offset);
    }

    /** The client has received a message (QoS 2) and will not get it again. Notifies the outbox once that is stored. */
    void received(long offset) {
        if (unstored.contains(offset)) {
            return;
        }
        if (flight.isReceived(offset)) {
            receiptStored(offset);
            return;
        }
        flight = flight.received(offset);
        unstored = unstored.isEmpty() ? new LinkedHashSet<>() : unstored;
        unstored.add(offset);
        isChanged = true;
        store();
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

    /** The client has finished with a message. */
    void done(long offset) {
        flight = flight.done(offset);
        isChanged = true;
    }

    /** Notes how far the client has come, if that has changed. */
    void store() {
        if (!isChanged || isStoring || isOver) {
            return;
        }
        isChanged = false;
        isStoring = true;
        List<Long> receipts = List.copyOf(unstored);
        Access access = context.access();
        Bundle bundle = access.sending().bundle();
        context.rows().putFlight(bundle, clientId, noted());
        access.sending().store(access.own(), bundle, new Answer<>() {
            @Override
            public void done(Bundle stored) {
                isStoring = false;
                for (long offset : receipts) {
                    unstored.remove(offset);
                    receiptStored(offset);
                }
                unstored = unstored.isEmpty() ? Set.of() : unstored;
                store();
            }

            @Override
            public void refused(RefusedException why) {
                tryAgain();
            }

            @Override
            public void unknown(String detail) {
                tryAgain();
            }

            private void tryAgain() {

                isChanged = true;
                access.own().later(TRY_AGAIN_MS, () -> {
                    isStoring = false;
                    store();
                });
            }
        });
    }

    /** The session has ended. */
    void end() {
        isOver = true;
    }

    private void read() {
        long countMax = context.limits().messagesMax();
        if (end - readTo > countMax) {
            flight = flight.goOnAt(end - countMax);
            isChanged = true;
            readTo = end - countMax;
        }
        if (isReading || isOver || readTo >= end) {
            return;
        }
        isReading = true;
        readingFrom = readTo;
        Access access = context.access();
        Subscription everything = Subscription.parse(topic, Subscription.TYPE_TAG, Subscription.EVERYTHING, 0);
        access.receiving()
                .read(
                        access.own(),
                        new Read(
                                Followers.GROUP,
                                everything.topic(),
                                0,
                                everything,
                                false,
                                readTo,
                                Math.min(READ_COUNT_MAX, aheadCountMax()),
                                READ_BYTES_MAX,
                                0,
                                Read.NOTHING_COMMITTED),
                        this);
    }

    @Override
    public RecordSink begin(int bytesExpected, boolean isQuick) {
        gathered = new ArrayList<>();
        MessageRecord record = new MessageRecord();
        return (buffer, index, length, offset) ->
                gathered.add(Delivery.read(record.wrap(buffer, index, length).body(), offset));
    }

    @Override
    public void drop() {
        gathered = List.of();
    }

    @Override
    public void done(ReadEnd read) {
        isReading = false;
        List<Delivery> found = gathered;
        gathered = List.of();
        if (outbox != null && readingFrom == readTo) { // else the client has connected again meanwhile
            found.forEach(this::add);
            if (read.kind() == ReadEnd.Kind.OUT_OF_RANGE) {
                flight = flight.goOnAt(read.nextOffset()); // retention has taken what was before
            }
            passOver(read.nextOffset());
        }
        pump();
    }

    private void add(Delivery found) {
        passOver(found.offset());
        ahead = ahead == null ? new ArrayDeque<>() : ahead;
        ahead.add(found);
        aheadBytes += found.heapBytes();
        readTo = found.offset() + 1;
    }

    /** What cannot be read any more would otherwise be waited for. */
    private void passOver(long nextOffset) {
        for (; readTo < nextOffset; readTo++) {
            done(readTo);
        }
    }

    @Override
    public void refused(RefusedException why) {
        context.access().own().later(TRY_AGAIN_MS, () -> {
            isReading = false;
            pump();
        });
    }

    @Override
    public void unknown(String detail) {
        refused(RefusedException.busy());
    }
}
